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

/// The addresses and ports that the XDP program (the *filter*) redirects to AF_XDP sockets, kept in
/// sync with its BPF maps. Thread-safe.
///
/// A wildcard port is redirected on each current address of the interface, or of its bond or
/// bridge. A port with a specific address is redirected while that is an address of the interface
/// or a *service address*, which is a global address on a loopback or dummy interface. A wildcard
/// port does not match service addresses, because the kernel may load-balance them (IPVS). An
/// address to which another socket is explicitly bound is not redirected.
final class RedirectRules {
  /// The length in bits of the IPv4-mapped IPv6 prefix.
  private static final int IPV4_MAPPED_BITS = 96;

  private record Rule(Endpoint local, int queue) {}

  /// A reference count per rule, because engines can share a port.
  private final Map<Rule, Integer> refCounts = new HashMap<>();

  private Set<Rule> installed = new HashSet<>();

  private final Map<Integer, List<Subnet>> allowedSenders = new HashMap<>();
  private final Map<Integer, Integer> shredVersions = new HashMap<>();

  /// Ports with SO_REUSEADDR, which other sockets may bind on specific addresses.
  private final Set<Integer> sharedPorts = new HashSet<>();

  /// The specific addresses on which any socket has bound one of the [#sharedPorts]. A wildcard
  /// port does not match them.
  private Set<Endpoint> foreignBindings = Set.of();

  /// Whether the filter has separate rules for each queue, as a new filter does. Otherwise the
  /// rules of queue 0 apply to all queues.
  private boolean perQueue = true;

  private final Supplier<DeviceState> device;
  private Optional<XdpFilter> filter = Optional.empty();

  /// Creates an empty set of rules without a filter.
  ///
  /// @param device supplies the current device state
  RedirectRules(Supplier<DeviceState> device) {
    this.device = device;
  }

  /// Installs the rules in another filter, if one is given. The previous filter may be closed
  /// afterwards.
  synchronized void switchFilter(Optional<XdpFilter> other) {
    if (!other.equals(filter)) {
      filter = other;
      other.ifPresent(fresh -> shredVersions.forEach(fresh::requireShreds));
      installed = new HashSet<>();
      perQueue = true;
    }
    sync();
  }

  /// Rescans for sockets that have bound a shared port on a specific address.
  synchronized void rescanForeignBindings() {
    if (updateForeignBindings()) {
      sync();
    }
  }

  private boolean updateForeignBindings() {
    Set<Endpoint> current =
        sharedPorts.isEmpty() ? Set.of() : SharedNumber.specificBindings(sharedPorts);
    boolean changed = !current.equals(foreignBindings);
    foreignBindings = current;
    return changed;
  }

  /// Starts redirecting datagrams to a bound port.
  ///
  /// @throws org.vexor.linux.KernelException E2BIG if the filter's map is full
  synchronized void add(Endpoint local, List<XdpQueue> queues, PortOptions options) {
    if (options.reuseAddress()) {
      sharedPorts.add(local.port());
      boolean _ = updateForeignBindings();
    }
    setAllowedSenders(local.port(), options.senders());
    queues.forEach(queue -> refCounts.merge(new Rule(local, queue.number()), 1, Integer::sum));
    sync();
  }

  /// Stops redirecting datagrams to a port.
  synchronized void remove(Endpoint local, List<XdpQueue> queues) {
    for (XdpQueue queue : queues) {
      var rule = new Rule(local, queue.number());
      int remaining = refCounts.getOrDefault(rule, 0) - 1;
      if (remaining > 0) {
        refCounts.put(rule, remaining);
      } else {
        refCounts.remove(rule);
      }
    }
    if (refCounts.keySet().stream().noneMatch(other -> other.local.port() == local.port())) {
      sharedPorts.remove(local.port());
      allowedSenders.put(local.port(), List.of());
      requireShreds(local.port(), -1);
    }
    sync();
  }

  /// Makes the filter drop datagrams to a port that are too short to be shreds or have another
  /// shred version. A negative version disables the check.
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
                    subnet.isIpv4() ? subnet.bits() - IPV4_MAPPED_BITS : subnet.bits()))
        .toList();
  }

  /// Sets the allowed senders of a port that is about to be added. If ports with the same number
  /// have different allowlists, the filter allows all senders and each port applies its own list.
  private void setAllowedSenders(int portNumber, List<Subnet> allowed) {
    boolean first =
        refCounts.keySet().stream().noneMatch(other -> other.local.port() == portNumber);
    allowedSenders.merge(
        portNumber, allowed, (one, other) -> first || one.equals(other) ? other : List.of());
  }

  /// Brings the filter's maps up to date.
  synchronized void sync() {
    if (filter.isPresent()) {
      boolean needsPerQueue = queuesDiffer();
      if (needsPerQueue != perQueue) {
        sync(filter.get(), Set.of());
        filter.get().countQueues(needsPerQueue);
        perQueue = needsPerQueue;
      }
      sync(filter.get(), desired(device.get()));
    }
  }

  /// Returns whether different queues redirect different ports, which happens only if several
  /// engines share the interface.
  private boolean queuesDiffer() {
    Map<Integer, Set<Endpoint>> byQueue = new HashMap<>();
    refCounts
        .keySet()
        .forEach(one -> byQueue.computeIfAbsent(one.queue, _ -> new HashSet<>()).add(one.local));
    return byQueue.values().stream().distinct().count() > 1;
  }

  /// Returns the rules that the filter should have for the current local addresses.
  private Set<Rule> desired(DeviceState current) {
    Set<Rule> desired = new HashSet<>();
    for (OwnAddress localAddress : current.network().addresses()) {
      boolean onInterface = current.isPartOf(localAddress.interfaceIndex());
      if (onInterface || current.isServiceAddress(localAddress)) {
        for (Rule rule : refCounts.keySet()) {
          var endpoint = new Endpoint(localAddress.high(), localAddress.low(), rule.local.port());
          boolean wildcardMatches =
              onInterface && rule.local.isAnyLocal() && rule.local.isIpv4() == endpoint.isIpv4();
          if ((wildcardMatches && !foreignBindings.contains(endpoint))
              || rule.local.equals(endpoint)) {
            desired.add(new Rule(endpoint, perQueue ? rule.queue : 0));
          }
        }
      }
    }
    return desired;
  }

  private void sync(XdpFilter current, Set<Rule> desired) {
    allowedSenders.forEach((portNumber, allowed) -> current.allow(portNumber, ranges(allowed)));
    for (Rule obsolete : installed) {
      if (!desired.contains(obsolete)) {
        boolean _ = current.close(obsolete.local.address(), obsolete.local.port(), obsolete.queue);
      }
    }
    installed.retainAll(desired);
    for (Rule fresh : desired) {
      if (!installed.contains(fresh)) {
        current.open(fresh.local.address(), fresh.local.port(), fresh.queue);
        installed.add(fresh);
      }
    }
  }
}
