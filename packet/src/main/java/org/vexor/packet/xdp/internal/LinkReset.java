package org.vexor.packet.xdp.internal;

import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.LinkStatus;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;

/// Waits for a link that its driver resets when XDP is attached or detached. A network manager may
/// remove the addresses and routes meanwhile, and a bond takes the member out of service. Not
/// thread-safe.
public final class LinkReset {
  /// Limits the resets over several processes.
  public interface Guard {
    /// Called before XDP is attached.
    ///
    /// @throws PortException to forbid that
    default void check(String name) {}

    /// Called after an attach that has reset the link, or has found it without a carrier and so may
    /// have restarted its negotiation.
    default void onReset(String name) {}

    /// Returns whether an earlier process has reported a reset of this link.
    default boolean hasReset(String name) {
      return false;
    }

    /// Records whether a link is down for another reason than a reset, such as a pulled cable.
    default void setFaulty(String name, boolean isFaulty) {}

    /// Returns the last value of [#setFaulty], which may be from an earlier process.
    default boolean isFaulty(String name) {
      return false;
    }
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

  private static final long RECOVERY_POLL_NS = TimeUnit.SECONDS.toNanos(2);

  /// A documentation address (RFC 5737), which has the default route.
  private static final Endpoint REMOTE = Endpoint.parse("192.0.2.1:9");

  private static final String CARRIER = "carrier";

  private static volatile Guard guard = new Guard() {};

  private static boolean hasAwaitedEarlierResets;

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
  public static synchronized void install(Guard newGuard) {
    guard = newGuard;
    hasAwaitedEarlierResets = false;
  }

  /// Waits, once per process, for the links that the exit of the previous process has reset. An
  /// attach to a link that is still down would restart its negotiation. A link that does not come
  /// back delays no further start until it has worked again.
  public static synchronized void awaitEarlierResets(
      Supplier<NetworkSnapshot> network, boolean needsIpv4) {
    if (hasAwaitedEarlierResets) {
      return;
    }
    hasAwaitedEarlierResets = true;
    BooleanSupplier areBack =
        () -> {
          NetworkSnapshot current = network.get();
          return resetLinks(current)
              .allMatch(link -> guard.isFaulty(link.name()) || isUp(link, current, needsIpv4));
        };
    if (!areBack.getAsBoolean()) {
      LOG.log(Level.WARNING, "waiting up to 30 s for the link that detaching XDP may have reset");
      boolean _ = await(ATTACH_TIMEOUT_NS, areBack);
    }
    NetworkSnapshot last = network.get();
    for (Link link : resetLinks(last).toList()) {
      String name = link.name();
      boolean isFaulty = !isUp(link, last, needsIpv4);
      guard.setFaulty(name, isFaulty);
      if (isFaulty) {
        Thread.ofPlatform()
            .daemon()
            .name("link-" + name)
            .start(() -> awaitRecovery(name, network, needsIpv4));
      }
    }
  }

  /// Watches a faulty link, because the next start cannot tell its recovery from the exit's reset.
  private static void awaitRecovery(
      String name, Supplier<NetworkSnapshot> network, boolean needsIpv4) {
    Guard owner = guard;
    try {
      NetworkSnapshot current;
      do {
        LockSupport.parkNanos(RECOVERY_POLL_NS);
        current = network.get();
      } while (isPresentAndDown(name, current, needsIpv4));
    } catch (KernelException e) {
      LOG.log(Level.DEBUG, "cannot watch " + name, e);
    }
    owner.setFaulty(name, false);
  }

  private static boolean isPresentAndDown(String name, NetworkSnapshot network, boolean needsIpv4) {
    return network.link(name).filter(link -> !isUp(link, network, needsIpv4)).isPresent();
  }

  private static Stream<Link> resetLinks(NetworkSnapshot network) {
    return network.links().stream().filter(link -> guard.hasReset(link.name()));
  }

  private static boolean isUp(Link link, NetworkSnapshot network, boolean needsIpv4) {
    Predicate<InetAddress> isUsable =
        address -> !address.isLinkLocalAddress() && (address instanceof Inet4Address) == needsIpv4;
    return isWorking(link)
        && (hasDefaultRoute(link, network) || addressesOf(link, network).anyMatch(isUsable));
  }

  /// Returns why a member of a bond gets no XDP, if a reset would take a redundant bond down.
  public static Optional<PortException> whySpared(String name) {
    try (NetworkReader reader = NetworkReader.open()) {
      NetworkSnapshot network = reader.read();
      Link member = network.link(name).orElse(null);
      if (member == null || member.xdpProgramId() != 0 || !isWorking(member)) {
        return Optional.empty();
      }
      List<Link> all =
          network.links().stream().filter(each -> each.master() == member.master()).toList();
      return all.size() > 1 && all.stream().filter(LinkReset::isWorking).count() == 1
          ? Optional.of(
              new PortException(
                  name + " is spared as the only working member at the start",
                  "restore another member, and restart"))
          : Optional.empty();
    } catch (KernelException e) {
      return Optional.of(PortException.of("AF_XDP on " + name, e));
    }
  }

  private static boolean isWorking(Link link) {
    return link.hasCarrier() && LinkStatus.of(link.index()).isInService();
  }

  /// Runs an action that attaches XDP, and then waits for the link, also if the action has failed.
  public void attach(Runnable action) {
    guard.check(name);
    try {
      action.run();
    } finally {
      if (!before.features().contains(CARRIER)) {
        guard.onReset(name);
      } else if (wasReset()) {
        guard.onReset(name);
        if (!await(ATTACH_TIMEOUT_NS, () -> missing().isEmpty())) {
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
    boolean _ = wasReset() && await(DETACH_TIMEOUT_NS, () -> missing().isEmpty());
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

  private static boolean await(long timeoutNs, BooleanSupplier condition) {
    long startNs = System.nanoTime();
    while (System.nanoTime() - startNs < timeoutNs && !Thread.currentThread().isInterrupted()) {
      boolean isBack = System.nanoTime() - startNs >= SETTLE_NS && condition.getAsBoolean();
      LockSupport.parkNanos(POLL_NS); // also lets the device's control thread see the link
      if (isBack) {
        return true;
      }
    }
    return condition.getAsBoolean();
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
    Set<String> features = new TreeSet<>();
    if (link.hasCarrier()) {
      features.add(CARRIER);
    }
    if (status.isInService()) {
      features.add("place in the bond");
    }
    if (hasDefaultRoute(link, network)) {
      features.add("default route");
    }
    addressesOf(link, network)
        .forEach(address -> features.add("address " + address.getHostAddress()));
    return new State(status.carrierChanges(), features);
  }

  private static boolean hasDefaultRoute(Link link, NetworkSnapshot network) {
    return network.route(REMOTE.high(), REMOTE.low()).interfaceIndex() == ownerOf(link);
  }

  private static Stream<InetAddress> addressesOf(Link link, NetworkSnapshot network) {
    return network.addresses().stream()
        .filter(address -> address.interfaceIndex() == ownerOf(link) && address.isPreferred())
        .map(address -> Endpoint.address(address.high(), address.low()));
  }

  /// Returns the index of the interface that has the link's addresses and routes.
  private static int ownerOf(Link link) {
    return link.master() == 0 ? link.index() : link.master();
  }
}
