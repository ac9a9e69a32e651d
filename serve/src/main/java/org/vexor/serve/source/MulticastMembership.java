package org.vexor.serve.source;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.linux.KernelException;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.runtime.status.ComponentStatus;

/// Keeps a socket joined to a multicast group while interfaces and routes are added and removed.
///
/// The kernel drops a membership without notice when its interface disappears. Therefore, while no
/// packets arrive, this class joins with a new socket every second and then closes the old one. If
/// the old membership was still valid, replacing the socket causes no IGMP traffic. Not
/// thread-safe, except for [#condition()] and [#silenceAction].
final class MulticastMembership {
  private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final PacketEngine engine;
  private final Endpoint group;
  private final Optional<String> interfaceName;
  private final DatagramHandler handler;
  private Optional<PacketPort> port = Optional.empty();
  private volatile ShredFeed.Condition condition = ShredFeed.Condition.ready("");
  private int interfaceIndex;
  private int idleChecks;
  private long lastCheckNs;

  /// Joins the group. If that fails for any reason other than binding the port, [#condition()]
  /// reports the failure and [#tick] retries.
  ///
  /// @param interfaceName the interface to join on; empty to use the interface of the route to the
  ///   group
  /// @throws PortException if the port cannot be bound
  MulticastMembership(
      PacketEngine engine,
      Endpoint group,
      Optional<String> interfaceName,
      DatagramHandler handler,
      long nowNs) {
    this.engine = engine;
    this.group = group;
    this.interfaceName = interfaceName;
    this.handler = handler;
    lastCheckNs = nowNs;
    try {
      rejoin();
    } catch (PortException e) {
      if (e.getCause() instanceof KernelException cause && cause.call().equals("bind")) {
        throw e;
      }
      onJoinFailure(e);
    }
  }

  /// Checks the membership at most once per second, and joins again if the last join failed or no
  /// packet has arrived since the previous check. Call it regularly.
  void tick(long nowNs) {
    if (nowNs - lastCheckNs < CHECK_INTERVAL_NS) {
      return;
    }
    lastCheckNs = nowNs;
    try {
      if (idleChecks++ > 0 || port.isEmpty()) {
        rejoin();
      } else {
        reportJoined();
      }
    } catch (PortException e) {
      onJoinFailure(e);
    }
  }

  /// A port that is bound to the group address joins the group on the interface of the route to the
  /// group. A named interface may have no such route, so its port binds the wildcard address and
  /// joins explicitly.
  static Endpoint bindAddress(Endpoint group, Optional<String> interfaceName) {
    return interfaceName.isEmpty() ? group : group.anyLocal().withPort(group.port());
  }

  private void rejoin() {
    Optional<PacketPort> previousPort = port;
    port = Optional.empty();
    try {
      Endpoint bindAddress = bindAddress(group, interfaceName);
      port =
          Optional.of(
              engine.open(UdpFeed.portOptions(bindAddress).withReuseAddress(), this::onDatagram));
      boolean _ = port.get().enableTimestamps();
      if (interfaceName.isPresent()) {
        interfaceIndex = findInterfaceIndex(interfaceName.get());
        boolean _ = port.get().join(group, interfaceIndex);
      }
      // Drain the datagrams that have just reached the old socket.
      int _ = engine.doWork();
      reportJoined();
    } finally {
      previousPort.ifPresent(PacketPort::close);
    }
  }

  private static int findInterfaceIndex(String name) {
    try {
      NetworkInterface networkInterface = NetworkInterface.getByName(name);
      return networkInterface != null
          ? networkInterface.getIndex()
          : indexFromNetlink(name)
              .orElseThrow(() -> new PortException("interface " + name + " does not exist"));
    } catch (SocketException e) {
      throw new PortException("interface " + name + ": " + e.getMessage(), e);
    }
  }

  /// Looks up an interface index through netlink, because the JDK finds neither alternative
  /// interface names nor interfaces without an address.
  private static Optional<Integer> indexFromNetlink(String name) {
    try {
      return NetworkReader.readOnce().link(name).map(Link::index);
    } catch (KernelException e) {
      throw new PortException("interface " + name + ": " + e.getMessage(), e);
    }
  }

  private void reportJoined() {
    String description = "joined " + group + interfaceName.map(name -> " on " + name).orElse("");
    condition =
        ShredFeed.Condition.ready(description + (idleChecks > 1 ? reversePathAdvice() : ""));
  }

  String silenceAction() {
    return interfaceName.isPresent()
        ? "check the feed"
        : "check the feed and the group's route, or add ?interface=NAME to the source";
  }

  /// A strict reverse path filter drops the packets of a publisher that is not routed through the
  /// joined interface. The higher of the settings for `all` and for the interface applies.
  private String reversePathAdvice() {
    HostFiles files = HostFiles.here();
    // The file lists each interface, followed by its groups in little-endian hexadecimal.
    Matcher joined =
        Pattern.compile(
                "(?m)^\\d+\t([^\\s:]+).*\n(?:\t.*\n)*?\t+%08X"
                    .formatted(Integer.reverseBytes((int) group.low())))
            .matcher(files.read("proc/thread-self/net/igmp").value().orElse(""));
    if (!group.isIpv4() || !joined.find()) {
      return "";
    }
    String name = joined.group(1);
    return Math.max(rpFilter(files, "all"), rpFilter(files, name)) == 1
        ? ", where a strict rp_filter drops publishers that are not routed through %s (run `sysctl -w net/ipv4/conf/%<s/rp_filter=2`)"
            .formatted(name)
        : "";
  }

  private static int rpFilter(HostFiles files, String name) {
    return Integer.parseInt(
        files.read("proc/sys/net/ipv4/conf/" + name + "/rp_filter").value().orElse("0"));
  }

  private void onJoinFailure(PortException e) {
    port.ifPresent(PacketPort::close);
    port = Optional.empty();
    condition =
        new ShredFeed.Condition(
            ComponentStatus.State.DEGRADED,
            "cannot join " + group + ": " + e.outcome(),
            "bring up the feed's interface and route; the join is retried every second");
  }

  /// Passes a datagram to the handler. With a named interface the socket is bound to the wildcard
  /// address, and also receives unicast and, until it has joined, other sockets' groups. Such
  /// datagrams are dropped, unless their destination address is unknown.
  private void onDatagram(PacketPort from, Datagram datagram) {
    boolean isDestinationUnknown = (datagram.targetLow() | datagram.targetHigh()) == 0;
    boolean isForGroup =
        datagram.targetLow() == group.low() && datagram.targetHigh() == group.high();
    if (interfaceName.isEmpty()
        || isDestinationUnknown
        || (isForGroup && datagram.interfaceIndex() == interfaceIndex)) {
      idleChecks = 0;
      handler.onDatagram(from, datagram);
    }
  }

  ShredFeed.Condition condition() {
    return condition;
  }
}
