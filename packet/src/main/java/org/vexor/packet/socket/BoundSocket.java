package org.vexor.packet.socket;

import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.EffectiveCapabilities;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SocketOption;
import org.vexor.linux.socket.UdpSocket;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;

/// A kernel UDP socket, configured and bound according to [PortOptions]. Not thread-safe. Closing
/// is idempotent.
public final class BoundSocket implements AutoCloseable {
  private final UdpSocket socket;
  private final Endpoint local;

  /// The latest value of the kernel's drop counter that [#lost] has seen.
  private int lastDropCounter;

  private BoundSocket(UdpSocket socket, Endpoint local) {
    this.socket = socket;
    this.local = local;
  }

  /// Opens and binds a socket. IPv6 sockets are IPv6-only, so that both families can bind the same
  /// port.
  ///
  /// @throws PortException if a system call fails. It suggests a fix if one is known
  public static BoundSocket open(PortOptions options) {
    Endpoint bind = options.bind();
    AddressFamily family = bind.isIpv4() ? AddressFamily.INET : AddressFamily.INET6;
    UdpSocket socket = null;
    try {
      socket = UdpSocket.open(family);
      if (family == AddressFamily.INET6) {
        socket.set(SocketOption.IPV6_V6ONLY, 1);
      }
      if (options.reusePort()) {
        socket.set(SocketOption.SO_REUSEPORT, 1);
      }
      if (options.reuseAddress()) {
        socket.set(SocketOption.SO_REUSEADDR, 1);
      }
      // The FORCE options override net.core.rmem_max and wmem_max, and need CAP_NET_ADMIN.
      try (var _ = EffectiveCapabilities.raise()) {
        if (socket.trySet(SocketOption.SO_RCVBUFFORCE, options.receiveBufferBytes()) < 0) {
          socket.set(SocketOption.SO_RCVBUF, options.receiveBufferBytes());
        }
        if (socket.trySet(SocketOption.SO_SNDBUFFORCE, options.sendBufferBytes()) < 0) {
          socket.set(SocketOption.SO_SNDBUF, options.sendBufferBytes());
        }
      }
      // qemu-user lacks this option. Drops are then counted only by `dropped`.
      int _ = socket.trySet(SocketOption.SO_RXQ_OVFL, 1);
      if (bind.isAnyLocal()) {
        socket.set(
            family == AddressFamily.INET ? SocketOption.IP_PKTINFO : SocketOption.IPV6_RECVPKTINFO,
            1);
      }
      socket.bind(bind.high(), bind.low(), bind.port());
      if (bind.isMulticast()) {
        joinBoundGroup(socket, bind);
      }
      var local = new Endpoint(socket.localHigh(), socket.localLow(), socket.localPort());
      return new BoundSocket(socket, local);
    } catch (KernelException e) {
      if (socket != null) {
        socket.close();
      }
      if (e.errno() == Errno.EADDRINUSE) {
        throw new PortException(
            "cannot bind UDP port " + bind + ": Address already in use (EADDRINUSE)",
            e.remedy(),
            e);
      }
      throw PortException.of("UDP port " + bind, e);
    }
  }

  /// Joins the multicast group that the socket is bound to, because binding to a group address is
  /// not enough to receive from it. The kernel selects the interface from its route to the group.
  private static void joinBoundGroup(UdpSocket socket, Endpoint group) {
    try {
      socket.joinMulticast(group.high(), group.low(), 0);
    } catch (KernelException e) {
      if (e.errno() != Errno.ENODEV) {
        throw e;
      }
      String host = group.address().getHostAddress();
      throw new KernelException(
          e.call(),
          e.errno(),
          "joining multicast group " + host,
          "ip route add " + host + " dev IF");
    }
  }

  /// Returns the file descriptor number.
  public int number() {
    return socket.number();
  }

  public FileDescriptor descriptor() {
    return socket.descriptor();
  }

  public AddressFamily family() {
    return socket.family();
  }

  /// Returns the bound address, with the actual port.
  public Endpoint local() {
    return local;
  }

  /// Returns the number of datagrams that the kernel dropped on this socket since the last call.
  ///
  /// @param counter the kernel's wrapping 32-bit drop counter, from the SO_RXQ_OVFL control message
  ///   or from [#dropped]. It is negative if unavailable; the kernel omits the control message
  ///   until the first drop
  public long lost(long counter) {
    // The delta can be negative: a datagram carries the counter's value from the time when the
    // kernel queued it, which may be older than the last value seen.
    int delta = (int) counter - lastDropCounter;
    if (counter < 0 || delta <= 0) {
      return 0;
    }
    lastDropCounter = (int) counter;
    return delta;
  }

  /// Queries the socket's cumulative drop counter. Unlike SO_RXQ_OVFL, this does not need a
  /// received datagram. Returns a negative value if the counter is unavailable.
  public long dropped() {
    return socket.dropped();
  }

  private PortException failure(String operation, KernelException e) {
    return new PortException(
        "UDP port " + local + ": " + operation + " failed: " + e.getMessage(), e);
  }

  /// Connects the socket to `peer`, so that it receives only from that peer.
  void connect(Endpoint peer) {
    try {
      socket.connect(peer.high(), peer.low(), peer.port());
    } catch (KernelException e) {
      throw failure("connecting to " + peer, e);
    }
  }

  /// Disconnects the socket from its peer, and keeps it bound to the same port.
  void disconnect() {
    try {
      socket.disconnect();
      // The kernel's __udp_disconnect gives up an ephemeral port, so bind to that port again.
      if (socket.localPort() == 0) {
        socket.bind(local.high(), local.low(), local.port());
      }
    } catch (KernelException e) {
      throw failure("disconnecting", e);
    }
  }

  /// Sets the socket option that corresponds to `setting` in the socket's address family. For a
  /// boolean setting, a `value` of 0 means off.
  void set(PortSetting setting, int value) {
    boolean ipv4 = family() == AddressFamily.INET;
    SocketOption option =
        switch (setting) {
          case MARK -> SocketOption.SO_MARK;
          case BROADCAST -> SocketOption.SO_BROADCAST;
          case TRAFFIC_CLASS -> ipv4 ? SocketOption.IP_TOS : SocketOption.IPV6_TCLASS;
          case MULTICAST_INTERFACE ->
              ipv4 ? SocketOption.IP_MULTICAST_IF : SocketOption.IPV6_MULTICAST_IF;
          case MULTICAST_HOPS ->
              ipv4 ? SocketOption.IP_MULTICAST_TTL : SocketOption.IPV6_MULTICAST_HOPS;
          case REPORT_UNDELIVERED -> ipv4 ? SocketOption.IP_RECVERR : SocketOption.IPV6_RECVERR;
          case UNFRAGMENTED -> ipv4 ? SocketOption.IP_MTU_DISCOVER : SocketOption.IPV6_MTU_DISCOVER;
          case MULTICAST_LOOPBACK ->
              ipv4 ? SocketOption.IP_MULTICAST_LOOP : SocketOption.IPV6_MULTICAST_LOOP;
        };
    try {
      if (option == SocketOption.IP_MULTICAST_IF) {
        socket.multicastInterface(value);
      } else if (setting == PortSetting.UNFRAGMENTED) {
        socket.set(option, value == 0 ? SocketOption.PMTUDISC_WANT : SocketOption.PMTUDISC_PROBE);
      } else {
        socket.set(option, value);
      }
    } catch (KernelException e) {
      throw failure(setting + "=" + value, e);
    }
  }

  /// Sets UDP_GRO, and returns whether the kernel supports it.
  boolean enableGro() {
    return socket.trySet(SocketOption.UDP_GRO, 1) >= 0;
  }

  /// Sets SO_TIMESTAMPNS, and returns whether the kernel supports it.
  boolean enableTimestamps() {
    return socket.trySet(SocketOption.SO_TIMESTAMPNS, 1) >= 0;
  }

  /// Joins a multicast group on an interface. The port of `group` is ignored.
  void join(Endpoint group, int interfaceIndex) {
    // By default, a wildcard socket also receives the groups that other sockets have joined
    // (ip(7)). Linux before 4.20 lacks the IPv6 option.
    int _ =
        socket.trySet(
            group.isIpv4() ? SocketOption.IP_MULTICAST_ALL : SocketOption.IPV6_MULTICAST_ALL, 0);
    try {
      socket.joinMulticast(group.high(), group.low(), interfaceIndex);
    } catch (KernelException e) {
      throw failure("joining multicast group " + group, e);
    }
  }

  /// Leaves a multicast group that was joined with [#join].
  void leave(Endpoint group, int interfaceIndex) {
    try {
      socket.leaveMulticast(group.high(), group.low(), interfaceIndex);
    } catch (KernelException e) {
      throw failure("leaving multicast group " + group, e);
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
