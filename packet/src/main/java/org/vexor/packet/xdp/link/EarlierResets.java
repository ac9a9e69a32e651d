package org.vexor.packet.xdp.link;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.vexor.linux.KernelException;

/// Waits for the links that the exit of the previous process has reset. An attach to a link that is
/// still down would restart its negotiation. A link that does not come back delays no further start
/// until it has worked again.
///
/// @param links returns whether each of the named links is up
/// @param watchers runs a task for each faulty link, until it recovers or is interrupted
record EarlierResets(
    ResetGuard guard,
    Function<Predicate<String>, Map<String, Boolean>> links,
    LinkWait linkWait,
    Executor watchers) {
  private static final System.Logger LOG = System.getLogger(EarlierResets.class.getName());

  private static final long RECOVERY_POLL_NS = TimeUnit.SECONDS.toNanos(2);

  void await() {
    BooleanSupplier areBack =
        () ->
            !links
                .apply(name -> guard.hasReset(name) && !guard.isFaulty(name))
                .containsValue(false);
    if (!areBack.getAsBoolean()) {
      LOG.log(Level.WARNING, "waiting up to 30 s for the link that detaching XDP may have reset");
      boolean _ = linkWait.await(LinkWait.ATTACH_TIMEOUT_NS, areBack);
    }
    links
        .apply(guard::hasReset)
        .forEach(
            (name, isUp) -> {
              guard.setFaulty(name, !isUp);
              if (!isUp) {
                watchers.execute(() -> awaitRecovery(name));
              }
            });
  }

  /// Watches a faulty link, because the next start cannot tell its recovery from the exit's reset.
  private void awaitRecovery(String name) {
    try {
      do {
        linkWait.sleep().accept(RECOVERY_POLL_NS);
        if (Thread.currentThread().isInterrupted()) {
          return;
        }
      } while (links.apply(name::equals).containsValue(false));
    } catch (KernelException e) {
      LOG.log(Level.DEBUG, "cannot watch " + name, e);
    }
    guard.setFaulty(name, false);
  }
}
