package org.vexor.packet.xdp.link;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.linux.KernelException;
import org.vexor.packet.OptionName;

/// Waits for a link that its driver resets when XDP is attached or detached. A network manager may
/// remove the addresses and routes meanwhile, and a bond takes the member out of service. Not
/// thread-safe.
public final class LinkReset {
  private static final System.Logger LOG = System.getLogger(LinkReset.class.getName());

  /// Short enough for an orderly shutdown.
  private static final long DETACH_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(2_500);

  private final String name;
  private final LinkState before;

  /// Records the state to which the link must return.
  public LinkReset(String name) {
    this.name = name;
    before = read();
  }

  /// Runs an action that attaches XDP, and then waits for the link, also if the action has failed.
  public void attach(ResetGuard guard, Runnable action) {
    guard.check(name);
    try {
      action.run();
    } finally {
      if (!before.hasCarrier()) {
        guard.onReset(name);
      } else if (wasReset()) {
        guard.onReset(name);
        if (!LinkWait.SYSTEM.await(LinkWait.ATTACH_TIMEOUT_NS, () -> missing().isEmpty())) {
          LOG.log(
              Level.WARNING,
              "attaching XDP has reset %s, and it has not regained its %s; if this recurs, use %s"
                  .formatted(name, String.join(", ", missing()), OptionName.BACKEND_IO_URING));
        }
      }
    }
  }

  /// Waits briefly for the link after XDP has been detached.
  public void awaitAfterDetach() {
    boolean _ = wasReset() && LinkWait.SYSTEM.await(DETACH_TIMEOUT_NS, () -> missing().isEmpty());
  }

  /// Returns what the link has lost since this object was created.
  List<String> missing() {
    Set<String> current = read().features();
    return before.features().stream().filter(feature -> !current.contains(feature)).toList();
  }

  private boolean wasReset() {
    LockSupport.parkNanos(LinkWait.POLL_NS); // some drivers reset the link in a worker
    return read().carrierChanges() != before.carrierChanges();
  }

  private LinkState read() {
    try {
      return LinkState.read(name);
    } catch (KernelException e) {
      LOG.log(Level.DEBUG, "cannot read the state of " + name, e);
      return LinkState.ABSENT;
    }
  }
}
