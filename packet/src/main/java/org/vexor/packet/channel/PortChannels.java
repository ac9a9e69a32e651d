package org.vexor.packet.channel;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import jdk.net.ExtendedSocketOptions;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;

/// The channels of a port: the primary one and, if that is bound to the wildcard address, one for
/// each local address.
///
/// The JDK can neither report a datagram's destination address nor set its source address, but both
/// are implied by a channel that is bound to a specific address. The kernel prefers such a channel,
/// and gives the primary one the rest: multicast, broadcast and datagrams to newly added addresses.
///
/// Not thread-safe.
final class PortChannels {
  /// A channel and its local address.
  record Bound(DatagramChannel channel, Endpoint local) {}

  /// Limits the cost of polling every channel in each duty cycle. Further addresses are served by
  /// the primary channel.
  private static final int MOST = 64;

  /// The minimum interval between scans of the local addresses.
  private static final long LOOK_NS = 1_000_000_000L;

  private final PortOptions options;
  private final Selector selector;
  private final Bound first;
  private final List<Bound> all = new ArrayList<>();
  private boolean unfragmented;
  private long lookedNs;

  private PortChannels(PortOptions options, Selector selector) throws IOException {
    this.options = options;
    this.selector = selector;
    first = open(options.bind(), options.reuseAddress());
    all.add(first);
  }

  /// @throws PortException if the port cannot be bound
  static PortChannels open(PortOptions options, Selector selector) {
    try {
      var channels = new PortChannels(options, selector);
      channels.follow();
      return channels;
    } catch (IOException | UnsupportedOperationException e) {
      throw new PortException(
          "cannot bind UDP port "
              + options.bind()
              + ": "
              + e.getMessage()
              + "; choose another port, or stop the process that uses it (ss -ulpn)",
          e);
    }
  }

  private Bound open(Endpoint bind, boolean reuseAddress) throws IOException {
    DatagramChannel channel =
        DatagramChannel.open(
            bind.isIpv4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.SO_RCVBUF, options.receiveBufferBytes());
      channel.setOption(StandardSocketOptions.SO_SNDBUF, options.sendBufferBytes());
      if (options.reusePort()) {
        channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      }
      if (reuseAddress) {
        channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      }
      if (unfragmented) {
        channel.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
      }
      channel.bind(bind.toSocketAddress());
      if (bind.isMulticast()) {
        join(channel, bind.address());
      }
      channel.register(selector, SelectionKey.OP_READ);
      return new Bound(channel, Endpoint.of((InetSocketAddress) channel.getLocalAddress()));
    } catch (IOException | UnsupportedOperationException e) {
      try (channel) {
        throw e;
      }
    }
  }

  /// Joins the group on every multicast-capable interface, because the caller does not specify one.
  private static void join(DatagramChannel channel, InetAddress group) throws IOException {
    int joined = 0;
    for (NetworkInterface one : NetworkInterface.networkInterfaces().toList()) {
      if (hasMulticast(one)) {
        var _ = channel.join(group, one);
        joined++;
      }
    }
    if (joined == 0) {
      throw new IOException("no active interface supports multicast");
    }
  }

  private static boolean hasMulticast(NetworkInterface one) {
    try {
      return one.isUp() && one.supportsMulticast();
    } catch (SocketException e) {
      return false; // the interface has been removed
    }
  }

  /// Returns the address of the primary channel.
  Endpoint local() {
    return first.local;
  }

  int count() {
    return all.size();
  }

  Bound get(int index) {
    return all.get(index);
  }

  /// Returns the channel that is bound to a local address, or else the primary channel.
  DatagramChannel from(long high, long low) {
    for (int i = 1; i < all.size(); i++) {
      Endpoint local = all.get(i).local;
      if (local.low() == low && local.high() == high) {
        return all.get(i).channel;
      }
    }
    return first.channel;
  }

  /// Rescans the local addresses, at most once per [#RESCAN_INTERVAL_NS]. Call it when the primary
  /// channel has received a datagram, possibly for a new address, and the other channels are
  /// drained.
  void look() {
    if (System.nanoTime() - lookedNs >= LOOK_NS) {
      follow();
    }
  }

  /// Opens and closes channels to match the current local addresses. Does nothing with
  /// SO_REUSEADDR, because another socket may be bound to one of those addresses.
  private void follow() {
    if (!first.local.isAnyLocal() || options.reuseAddress()) {
      return;
    }
    Set<Endpoint> missing = HostAddresses.of(first.local);
    lookedNs = System.nanoTime();
    for (Bound gone : all.stream().skip(1).filter(one -> !missing.remove(one.local)).toList()) {
      all.remove(gone);
      close(gone.channel);
    }
    if (missing.isEmpty()) {
      return;
    }
    // SO_REUSEADDR is set only while binding, so that no other socket can share the port.
    share(true);
    missing.stream()
        .limit(MOST - all.size())
        .flatMap(address -> openOwn(address).stream())
        .forEach(all::add);
    share(false);
  }

  private Optional<Bound> openOwn(Endpoint address) {
    try {
      return Optional.of(open(address, true));
    } catch (IOException | UnsupportedOperationException e) {
      // Unsupported, or the address is not usable yet: the primary channel receives its datagrams.
      return Optional.empty();
    }
  }

  private void share(boolean on) {
    for (Bound one : all) {
      try {
        one.channel.setOption(StandardSocketOptions.SO_REUSEADDR, on);
      } catch (IOException e) {
        throw new PortException("port " + one.local + " cannot be shared: " + e.getMessage(), e);
      }
    }
  }

  /// Sets or clears the DF bit on all channels.
  ///
  /// @return false if the platform does not support the option
  boolean unfragmented(boolean on) throws IOException {
    SocketOption<Boolean> option = ExtendedSocketOptions.IP_DONTFRAGMENT;
    if (!first.channel.supportedOptions().contains(option)) {
      return false;
    }
    for (Bound one : all) {
      one.channel.setOption(option, on);
    }
    unfragmented = on;
    return true;
  }

  void close() {
    all.forEach(one -> close(one.channel));
  }

  private void close(DatagramChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      throw new PortException("closing port " + first.local + " failed: " + e.getMessage(), e);
    }
  }
}
