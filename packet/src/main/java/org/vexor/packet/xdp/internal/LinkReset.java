package org.vexor.packet.xdp.internal;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.LinkStatus;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.packet.Endpoint;

/// Waits for a link that its driver resets when XDP is attached or detached. A network manager may
/// remove the addresses and routes meanwhile, and a bond takes the member out of service. Not
/// thread-safe.
public final class LinkReset {
  /// Limits the resets over several processes.
  public interface Guard {
    /// Called before XDP is attached.
    ///
    /// @throws org.vexor.packet.PortException to forbid that
    default void check(String name) {}

    /// Called after an attach has reset the link.
    default void onReset(String name) {}
  }

  private static final System.Logger LOG = System.getLogger(LinkReset.class.getName());

  /// Enough for autonegotiation on copper, followed by LACP and DHCP.
  private static final long ATTACH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

  /// Short enough for an orderly shutdown.
  private static final long DETACH_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(2_500);

  /// The kernel announces a lost carrier up to a second late (net/core/link_watch.c), so its
  /// effects can follow its return.
  private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(1_200);

  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// A documentation address (RFC 5737), which has the default route.
  private static final Endpoint REMOTE = Endpoint.parse("192.0.2.1:9");

  private static volatile Guard guard = new Guard() {};

  /// @param features what works on the link, each named for a message
  private record State(int carrierChanges, Set<String> features) {}

  private final String name;
  private final State before;

  /// Records the state to which the link must return.
  public LinkReset(String name) {
    this.name = name;
    before = read();
  }

  /// Sets the guard of this process.
  public static void install(Guard newGuard) {
    guard = newGuard;
  }

  /// Runs an action that attaches XDP, and then waits for the link, also if the action has failed.
  public void attach(Runnable action) {
    guard.check(name);
    try {
      action.run();
    } finally {
      if (wasReset()) {
        guard.onReset(name);
        if (!await(ATTACH_TIMEOUT_NS)) {
          LOG.log(
              Level.WARNING,
              "attaching XDP has reset %s, and it has not regained its %s; if this recurs, use --backend io_uring"
                  .formatted(name, String.join(", ", missing())));
        }
      }
    }
  }

  /// Waits briefly for the link after XDP has been detached.
  public void awaitAfterDetach() {
    boolean _ = wasReset() && await(DETACH_TIMEOUT_NS);
  }

  /// Returns what the link has lost since this object was created.
  List<String> missing() {
    Set<String> current = read().features();
    return before.features().stream().filter(feature -> !current.contains(feature)).toList();
  }

  private boolean wasReset() {
    LockSupport.parkNanos(POLL_NS); // some drivers reset the link in a worker
    return read().carrierChanges() != before.carrierChanges();
  }

  private boolean await(long timeoutNs) {
    long startNs = System.nanoTime();
    while (System.nanoTime() - startNs < timeoutNs && !Thread.currentThread().isInterrupted()) {
      boolean isBack = System.nanoTime() - startNs >= SETTLE_NS && missing().isEmpty();
      LockSupport.parkNanos(POLL_NS); // also lets the device's control thread see the link
      if (isBack) {
        return true;
      }
    }
    return missing().isEmpty();
  }

  private State read() {
    try (NetworkReader reader = NetworkReader.open()) {
      NetworkSnapshot network = reader.read();
      return network.link(name).map(link -> stateOf(link, network)).orElse(new State(0, Set.of()));
    } catch (KernelException e) {
      LOG.log(Level.DEBUG, "cannot read the state of " + name, e);
      return new State(0, Set.of());
    }
  }

  private static State stateOf(Link link, NetworkSnapshot network) {
    LinkStatus status = LinkStatus.of(link.index());
    int owner = link.master() == 0 ? link.index() : link.master();
    Set<String> features = new TreeSet<>();
    if (link.hasCarrier()) {
      features.add("carrier");
    }
    if (status.isInService()) {
      features.add("place in the bond");
    }
    if (network.route(REMOTE.high(), REMOTE.low()).interfaceIndex() == owner) {
      features.add("default route");
    }
    for (OwnAddress address : network.addresses()) {
      if (address.interfaceIndex() == owner && address.isPreferred()) {
        features.add("address " + Endpoint.address(address.high(), address.low()).getHostAddress());
      }
    }
    return new State(status.carrierChanges(), features);
  }
}
