package org.vexor.packet.xdp.device;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.linux.xdp.program.SourceRange;
import org.vexor.linux.xdp.program.XdpFilter;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortOptions;
import org.vexor.packet.Subnet;

/// The addresses and ports that the XDP program redirects, kept in sync with its maps. Thread-safe.
///
/// A wildcard port is redirected on each current address of the interface or its master. A port
/// with a specific address is redirected while that is an address of the interface or a service
/// address. Service addresses need an explicit bind, because the kernel may load-balance them
/// (IPVS). An address that another socket has bound specifically is left to that socket.
final class Takings {
  /// The length of the IPv4-mapped prefix.
  private static final int IPV4_BITS_MORE = 96;

  private record Opening(Endpoint local, int queue) {}

  /// A reference count per rule, because engines can share a port.
  private final Map<Opening, Integer> wanted = new HashMap<>();

  private Set<Opening> shown = new HashSet<>();

  private final Map<Integer, List<Subnet>> senders = new HashMap<>();
  private final Map<Integer, Integer> shredVersions = new HashMap<>();

  /// Ports with SO_REUSEADDR, which other sockets may bind on specific addresses.
  private final Set<Integer> sharedNumbers = new HashSet<>();

  /// The specific addresses at which those ports are bound.
  private Set<Endpoint> others = Set.of();

  /// Whether the filter's rules are per queue, as they are initially.
  private boolean queuesCount = true;

  private final Supplier<DeviceState> device;
  private Optional<XdpFilter> filter = Optional.empty();

  /// @param device supplies the current device state
  Takings(Supplier<DeviceState> device) {
    this.device = device;
  }

  /// Installs the rules in another filter. The previous one may be closed afterwards.
  synchronized void use(Optional<XdpFilter> other) {
    if (!other.equals(filter)) {
      filter = other;
      other.ifPresent(fresh -> shredVersions.forEach(fresh::requireShreds));
      shown = new HashSet<>();
      queuesCount = true;
    }
    show();
  }

  /// Rescans for sockets that have bound a shared port on a specific address.
  synchronized void lookForOthers() {
    if (findOthers()) {
      show();
    }
  }

  private boolean findOthers() {
    Set<Endpoint> now = sharedNumbers.isEmpty() ? Set.of() : SharedNumber.specific(sharedNumbers);
    boolean changed = !now.equals(others);
    others = now;
    return changed;
  }

  /// Starts redirecting datagrams to a bound port.
  ///
  /// @throws org.vexor.linux.KernelException E2BIG if the filter's map is full
  synchronized void add(Endpoint local, List<XdpQueue> queues, PortOptions options) {
    if (options.reuseAddress()) {
      sharedNumbers.add(local.port());
      boolean _ = findOthers();
    }
    restrict(local.port(), options.senders());
    queues.forEach(queue -> wanted.merge(new Opening(local, queue.number()), 1, Integer::sum));
    show();
  }

  /// Stops redirecting datagrams to a port.
  synchronized void remove(Endpoint local, List<XdpQueue> queues) {
    for (XdpQueue queue : queues) {
      var opening = new Opening(local, queue.number());
      int left = wanted.getOrDefault(opening, 0) - 1;
      if (left > 0) {
        wanted.put(opening, left);
      } else {
        wanted.remove(opening);
      }
    }
    if (wanted.keySet().stream().noneMatch(other -> other.local.port() == local.port())) {
      senders.put(local.port(), List.of());
      requireShreds(local.port(), -1);
    }
    show();
  }

  synchronized void requireShreds(int port, int shredVersion) {
    shredVersions.put(port, shredVersion);
    filter.ifPresent(current -> current.requireShreds(port, shredVersion));
  }

  private static List<SourceRange> ranges(List<Subnet> subnets) {
    return subnets.stream()
        .map(
            subnet ->
                new SourceRange(
                    Endpoint.address(subnet.high(), subnet.low()),
                    subnet.isIpv4() ? subnet.bits() - IPV4_BITS_MORE : subnet.bits()))
        .toList();
  }

  /// Sets the allowed senders of a port that is about to be added. If ports with the same number
  /// disagree, the filter allows all and each port checks for itself.
  private void restrict(int number, List<Subnet> only) {
    boolean first = wanted.keySet().stream().noneMatch(other -> other.local.port() == number);
    senders.merge(number, only, (one, other) -> first || one.equals(other) ? other : List.of());
  }

  /// Brings the filter's maps up to date.
  synchronized void show() {
    if (filter.isPresent()) {
      boolean matter = queuesMatter();
      if (matter != queuesCount) {
        show(filter.get(), Set.of());
        filter.get().countQueues(matter);
        queuesCount = matter;
      }
      show(filter.get(), due(device.get()));
    }
  }

  /// Returns whether different queues redirect different ports, which takes several engines.
  private boolean queuesMatter() {
    Map<Integer, Set<Endpoint>> byQueue = new HashMap<>();
    wanted
        .keySet()
        .forEach(one -> byQueue.computeIfAbsent(one.queue, _ -> new HashSet<>()).add(one.local));
    return byQueue.values().stream().distinct().count() > 1;
  }

  private Set<Opening> due(DeviceState now) {
    Set<Opening> due = new HashSet<>();
    for (OwnAddress own : now.network().addresses()) {
      boolean itsOwn = now.isPartOf(own.interfaceIndex());
      if (itsOwn || now.isServiceAddress(own)) {
        for (Opening opening : wanted.keySet()) {
          var there = new Endpoint(own.high(), own.low(), opening.local.port());
          boolean any =
              itsOwn && opening.local.isAnyLocal() && opening.local.isIpv4() == there.isIpv4();
          if ((any && !others.contains(there)) || opening.local.equals(there)) {
            due.add(new Opening(there, queuesCount ? opening.queue : 0));
          }
        }
      }
    }
    return due;
  }

  private void show(XdpFilter now, Set<Opening> due) {
    senders.forEach((number, only) -> now.allow(number, ranges(only)));
    for (Opening gone : shown) {
      if (!due.contains(gone)) {
        boolean _ = now.close(gone.local.address(), gone.local.port(), gone.queue);
      }
    }
    shown.retainAll(due);
    for (Opening fresh : due) {
      if (!shown.contains(fresh)) {
        now.open(fresh.local.address(), fresh.local.port(), fresh.queue);
        shown.add(fresh);
      }
    }
  }
}
