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

/// Which datagrams are to be taken past the kernel, and what of that a filter was told. Any thread.
///
/// A port that is bound to no address is open on each that the interface has, or the bond or bridge
/// that it is a part of, as they come and go; one that is bound to an address only on that, and
/// only while it is there or, as a service address, on no wire: those may be balanced by the kernel
/// (IPVS), so who wants them says so. What another socket is bound to alone stays its.
final class Takings {
  /// Of the mapped form.
  private static final int IPV4_BITS_MORE = 96;

  private record Opening(Endpoint local, int queue) {}

  /// How many ports (of engines that share a number) want each.
  private final Map<Opening, Integer> wanted = new HashMap<>();

  private Set<Opening> shown = new HashSet<>();

  private final Map<Integer, List<Subnet>> senders = new HashMap<>();
  private final Map<Integer, Integer> shredVersions = new HashMap<>();

  /// Numbers that other sockets may have too, each on an address of its own (SO_REUSEADDR).
  private final Set<Integer> sharedNumbers = new HashSet<>();

  /// Addresses where they do.
  private Set<Endpoint> others = Set.of();

  /// Whether the filter was told so, as it is at first.
  private boolean queuesCount = true;

  private final Supplier<DeviceState> device;
  private Optional<XdpFilter> filter = Optional.empty();

  /// @param device what is true of it at each moment
  Takings(Supplier<DeviceState> device) {
    this.device = device;
  }

  /// Has another filter take what is wanted from now on; the one before may be closed then.
  synchronized void use(Optional<XdpFilter> other) {
    if (!other.equals(filter)) {
      filter = other;
      other.ifPresent(fresh -> shredVersions.forEach(fresh::requireShreds));
      shown = new HashSet<>();
      queuesCount = true;
    }
    show();
  }

  /// Looks for sockets that have a shared number on an address of their own.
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

  /// Datagrams to a bound port are wanted.
  ///
  /// @throws org.vexor.linux.KernelException E2BIG when that is more than a filter can hold
  synchronized void add(Endpoint local, List<XdpQueue> queues, PortOptions options) {
    if (options.reuseAddress()) {
      sharedNumbers.add(local.port());
      boolean _ = findOthers();
    }
    restrict(local.port(), options.senders());
    queues.forEach(queue -> wanted.merge(new Opening(local, queue.number()), 1, Integer::sum));
    show();
  }

  /// They are not any more.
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

  /// Says whose datagrams a port that is about to be added takes. Where ports of one number differ
  /// in that, only they themselves can tell.
  private void restrict(int number, List<Subnet> only) {
    boolean first = wanted.keySet().stream().noneMatch(other -> other.local.port() == number);
    senders.merge(number, only, (one, other) -> first || one.equals(other) ? other : List.of());
  }

  /// Has the filter take what is wanted, and no more.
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

  /// Whether datagrams are wanted by one queue that are not by another: with several engines only.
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
