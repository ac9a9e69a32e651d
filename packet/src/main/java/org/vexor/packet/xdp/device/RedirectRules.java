package org.vexor.packet.xdp.device;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.vexor.linux.netlink.OwnAddress;
import org.vexor.linux.xdp.program.SourceRange;
import org.vexor.linux.xdp.program.XdpFilter;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.Subnet;
import org.vexor.packet.xdp.firewall.Firewall;

/// The addresses and ports that the XDP program (the *filter*) redirects to AF_XDP sockets, kept in
/// sync with its BPF maps. Thread-safe.
///
/// A wildcard port is redirected on each current address of the interface, or of its bond or
/// bridge. If the port has SO_REUSEADDR, this excludes the addresses on which a socket has bound
/// the same port number explicitly. A port with a specific address is redirected while that is one
/// of the interface's addresses or a *service address*, which is a global address on a loopback or
/// dummy interface. A wildcard port does not match service addresses, because the kernel may
/// load-balance them (IPVS).
final class RedirectRules {
  /// The length in bits of the IPv4-mapped IPv6 prefix.
  private static final int IPV4_MAPPED_BITS = 96;

  /// Redirects the datagrams to the endpoint `local` that arrive on one receive queue.
  private record Rule(Endpoint local, int queue) {}

  /// A reference count per rule, because engines can share a port.
  private final Map<Rule, Integer> refCounts = new HashMap<>();

  /// The rules that are in the filter's maps. Each has a specific address.
  private Set<Rule> installed = new HashSet<>();

  /// The allowed senders by port number. An empty list allows all senders.
  private final Map<Integer, List<Subnet>> allowedSenders = new HashMap<>();

  /// The required Solana shred version by port number, or a negative value for no check.
  private final Map<Integer, Integer> shredVersions = new HashMap<>();

  private final Set<Integer> timestampedPorts = new HashSet<>();

  /// The numbers of the ports with SO_REUSEADDR, which other sockets may bind on specific
  /// addresses.
  private final Set<Integer> sharedPorts = new HashSet<>();

  /// The specific addresses on which any socket has bound one of the [#sharedPorts]. A wildcard
  /// port does not match them.
  private Set<Endpoint> specificBindings = Set.of();

  /// Whether the filter has separate rules for each queue, as a new filter does. Otherwise the
  /// rules of queue 0 apply to all queues.
  private boolean perQueue = true;

  /// The number of queues that all engines use.
  private int queueCount;

  private final Supplier<DeviceState> deviceState;
  private Optional<XdpFilter> filter = Optional.empty();

  /// The firewall that must admit every port; empty if AF_XDP was requested explicitly.
  private volatile Optional<Firewall> firewall = Optional.empty();

  private volatile Optional<PortException> firewallRefusal = Optional.empty();

  /// The wildcard ports that the firewall refuses while it admits the same port in the other
  /// address family. They have no rules, and the other ports stay on AF_XDP.
  private volatile Set<Endpoint> omitted = Set.of();

  /// Whether the firewall passes all outgoing datagrams of IPv4, and of IPv6.
  private volatile boolean admitsIpv4Output = true;

  private volatile boolean admitsIpv6Output = true;

  private volatile Map<Endpoint, Note> portNotes = Map.of();

  /// Creates an empty set of rules without a filter.
  ///
  /// @param deviceState supplies the current device state
  RedirectRules(Supplier<DeviceState> deviceState) {
    this.deviceState = deviceState;
  }

  /// Installs the rules in `newFilter`. If `newFilter` is empty, no filter is updated from now on.
  /// A filter that this call replaces may be closed afterwards.
  synchronized void switchFilter(Optional<XdpFilter> newFilter) {
    if (!newFilter.equals(filter)) {
      filter = newFilter;
      newFilter.ifPresent(xdpFilter -> shredVersions.forEach(xdpFilter::requireShreds));
      newFilter.ifPresent(
          xdpFilter -> timestampedPorts.forEach(port -> xdpFilter.setTimestamps(port, true)));
      installed = new HashSet<>();
      perQueue = true;
    }
    sync();
  }

  /// Redirects nothing while these firewall rules can drop datagrams of one of the ports, unless
  /// that port is [#omitted].
  synchronized void obey(Firewall rules) {
    firewall = Optional.of(rules);
    sync();
  }

  /// Sets the number of queues that all engines use, including engines without a port.
  synchronized void setQueueCount(int count) {
    queueCount = count;
    sync();
  }

  boolean obeysFirewall() {
    return firewall.isPresent();
  }

  /// Returns why the firewall prevents redirection, if it does.
  Optional<PortException> firewallRefusal() {
    return firewallRefusal;
  }

  /// Returns whether a port must send through its kernel socket. This also covers the ports that
  /// only send, which have no rules.
  boolean isOmitted(Endpoint local) {
    return omitted.contains(local) || !(local.isIpv4() ? admitsIpv4Output : admitsIpv6Output);
  }

  /// Returns why a port gets datagrams through its kernel socket, for each port that does.
  Map<Endpoint, Note> portNotes() {
    return portNotes;
  }

  /// Rescans for sockets that have bound a shared port on a specific address.
  synchronized void rescanSpecificBindings() {
    if (updateSpecificBindings()) {
      sync();
    }
  }

  private boolean updateSpecificBindings() {
    Set<Endpoint> bindings =
        sharedPorts.isEmpty() ? Set.of() : PortConflicts.specificBindings(sharedPorts);
    boolean changed = !bindings.equals(specificBindings);
    specificBindings = bindings;
    return changed;
  }

  /// Starts redirecting the datagrams that are addressed to `local` and arrive on these queues.
  ///
  /// @throws org.vexor.linux.KernelException E2BIG if the filter's map is full
  synchronized void add(Endpoint local, List<XdpQueue> queues, PortOptions options) {
    if (options.reuseAddress()) {
      sharedPorts.add(local.port());
      boolean _ = updateSpecificBindings();
    }
    setAllowedSenders(local.port(), options.senders());
    queues.forEach(queue -> refCounts.merge(new Rule(local, queue.number()), 1, Integer::sum));
    sync();
  }

  /// Reverts one [#add]. Rules are reference-counted, so datagrams stay redirected on a queue until
  /// every [#add] of this endpoint for that queue has been reverted.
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
    if (refCounts.keySet().stream().noneMatch(rule -> rule.local.port() == local.port())) {
      sharedPorts.remove(local.port());
      allowedSenders.put(local.port(), List.of());
      requireShreds(local.port(), -1);
      setTimestamps(local.port(), false);
    }
    sync();
  }

  /// Makes the filter drop a port's datagrams if they are too short to be shreds or their shred
  /// version is not `shredVersion`. A negative version disables the check.
  synchronized void requireShreds(int port, int shredVersion) {
    shredVersions.put(port, shredVersion);
    filter.ifPresent(xdpFilter -> xdpFilter.requireShreds(port, shredVersion));
  }

  /// See [XdpFilter#setTimestamps].
  synchronized void setTimestamps(int port, boolean enabled) {
    boolean _ = enabled ? timestampedPorts.add(port) : timestampedPorts.remove(port);
    filter.ifPresent(xdpFilter -> xdpFilter.setTimestamps(port, enabled));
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

  /// Sets the allowed senders of a port that is about to be added. An empty list allows all
  /// senders. If ports with the same number have different allowlists, the filter allows all
  /// senders and each port applies its own list.
  private void setAllowedSenders(int portNumber, List<Subnet> allowed) {
    boolean isFirstPort =
        refCounts.keySet().stream().noneMatch(rule -> rule.local.port() == portNumber);
    allowedSenders.merge(
        portNumber,
        allowed,
        (oldList, newList) -> isFirstPort || oldList.equals(newList) ? newList : List.of());
  }

  /// Brings the maps of the filter, if there is one, up to date.
  synchronized void sync() {
    DeviceState state = deviceState.get();
    Map<Endpoint, Note> notes = portsWithoutAllQueues();
    boolean needsPerQueue = !notes.isEmpty();
    checkFirewall(state, notes);
    portNotes = Map.copyOf(notes);
    if (filter.isPresent()) {
      if (needsPerQueue != perQueue) {
        install(filter.get(), Set.of());
        filter.get().countQueues(needsPerQueue);
        perQueue = needsPerQueue;
      }
      install(filter.get(), firewallRefusal.isEmpty() ? desiredRules(state) : Set.of());
    }
  }

  /// Updates [#firewallRefusal] and [#omitted], and adds a note for each omitted port.
  private void checkFirewall(DeviceState state, Map<Endpoint, Note> notes) {
    firewall.ifPresent(
        rules -> {
          admitsIpv4Output = rules.admitsOutput(state.network(), state.link(), true);
          admitsIpv6Output = rules.admitsOutput(state.network(), state.link(), false);
        });
    List<Endpoint> ports = refCounts.keySet().stream().map(Rule::local).distinct().toList();
    Map<Endpoint, PortException> refusals = new HashMap<>();
    for (Endpoint local : ports) {
      firewall
          .flatMap(rules -> rules.refusal(state.network(), state.link(), local))
          .ifPresent(refusal -> refusals.put(local, refusal));
    }
    Set<Integer> admittedWildcards =
        ports.stream()
            .filter(local -> local.isAnyLocal() && !refusals.containsKey(local))
            .map(Endpoint::port)
            .collect(Collectors.toSet());
    omitted =
        refusals.keySet().stream()
            .filter(local -> local.isAnyLocal() && admittedWildcards.contains(local.port()))
            .collect(Collectors.toUnmodifiableSet());
    for (Endpoint local : omitted) {
      PortException refusal = Objects.requireNonNull(refusals.remove(local));
      notes.put(
          local,
          new Note(
              "port " + local + " uses its kernel socket: " + refusal.outcome(), refusal.remedy()));
    }
    firewallRefusal = refusals.values().stream().findFirst();
  }

  /// Returns a note for each port that is open on only some of the interface's engines.
  private Map<Endpoint, Note> portsWithoutAllQueues() {
    Map<Endpoint, Integer> counts = new HashMap<>();
    refCounts.keySet().forEach(rule -> counts.merge(rule.local, 1, Integer::sum));
    Map<Endpoint, Note> notes = new HashMap<>();
    counts.forEach(
        (local, count) -> {
          if (count < queueCount) {
            notes.put(
                local,
                new Note(
                    "port %s is not open on the engines of the other receive queues, so their datagrams go to its kernel socket, and a firewall can drop them uncounted"
                        .formatted(local),
                    "open the port on every engine with SO_REUSEPORT, or give one engine all queues"));
          }
        });
    return notes;
  }

  /// Returns the rules that the filter should have for the current local addresses.
  private Set<Rule> desiredRules(DeviceState state) {
    Set<Rule> desired = new HashSet<>();
    for (OwnAddress localAddress : state.network().addresses()) {
      boolean onInterface = state.isPartOf(localAddress.interfaceIndex());
      if (onInterface || state.isServiceAddress(localAddress)) {
        for (Rule rule : refCounts.keySet()) {
          if (omitted.contains(rule.local)) {
            continue;
          }
          var endpoint = new Endpoint(localAddress.high(), localAddress.low(), rule.local.port());
          boolean wildcardMatches =
              onInterface && rule.local.isAnyLocal() && rule.local.isIpv4() == endpoint.isIpv4();
          if ((wildcardMatches && !specificBindings.contains(endpoint))
              || rule.local.equals(endpoint)) {
            desired.add(new Rule(endpoint, perQueue ? rule.queue : 0));
          }
        }
      }
    }
    return desired;
  }

  /// Updates the allowed senders in a filter, and makes `desired` its only rules.
  private void install(XdpFilter xdpFilter, Set<Rule> desired) {
    allowedSenders.forEach((portNumber, allowed) -> xdpFilter.allow(portNumber, ranges(allowed)));
    for (Rule installedRule : installed) {
      if (!desired.contains(installedRule)) {
        boolean _ =
            xdpFilter.close(
                installedRule.local.address(), installedRule.local.port(), installedRule.queue);
      }
    }
    installed.retainAll(desired);
    for (Rule desiredRule : desired) {
      if (!installed.contains(desiredRule)) {
        xdpFilter.open(desiredRule.local.address(), desiredRule.local.port(), desiredRule.queue);
        installed.add(desiredRule);
      }
    }
  }
}
