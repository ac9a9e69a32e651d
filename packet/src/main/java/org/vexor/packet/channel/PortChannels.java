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
import org.vexor.base.host.Ipv6Support;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;

/// The `DatagramChannel`s of a port. The primary channel is bound to the requested address. If that
/// is the wildcard address and SO_REUSEADDR was not requested, there is one more channel for each
/// address that [HostAddresses] lists, up to [#MAX_CHANNELS] in total.
///
/// The JDK can neither report a datagram's destination address nor set its source address, but both
/// are implied by a channel that is bound to a specific address. The kernel prefers such a channel,
/// so the primary channel receives only multicast, broadcast and datagrams to addresses that have
/// no channel of their own.
///
/// Not thread-safe.
final class PortChannels {
  /// A channel and its local address.
  record BoundChannel(DatagramChannel channel, Endpoint local) {}

  /// The maximum number of channels per port, which limits the cost of polling them all. Further
  /// addresses are served by the primary channel.
  private static final int MAX_CHANNELS = 64;

  /// The minimum interval between scans of the local addresses.
  private static final long RESCAN_INTERVAL_NS = 1_000_000_000L;

  private final PortOptions options;
  private final Selector selector;
  final KernelDrops kernelDrops;
  private final BoundChannel primary;
  private final List<BoundChannel> boundChannels = new ArrayList<>();

  /// Whether the channels, including those opened later, set the Don't Fragment (DF) bit.
  private boolean dontFragment;

  private long lastScanNs;

  private PortChannels(PortOptions options, Selector selector) throws IOException {
    this.options = options;
    this.selector = selector;
    kernelDrops = new KernelDrops(options.bind());
    primary = open(options.bind(), options.reuseAddress());
    boundChannels.add(primary);
  }

  /// Opens and binds the channels of a port, and registers them with `selector`.
  ///
  /// @throws PortException if the port cannot be bound
  static PortChannels open(PortOptions options, Selector selector) {
    try {
      var channels = new PortChannels(options, selector);
      channels.syncWithLocalAddresses();
      return channels;
    } catch (IOException | UnsupportedOperationException e) {
      String reason =
          !options.bind().isIpv4() && !Ipv6Support.isAvailable()
              ? Ipv6Support.explanation() + "; enable it, or use an IPv4 address"
              : e.getMessage()
                  + "; if it is in use, choose another port, or stop its process (ss -ulpn)";
      throw new PortException("cannot bind UDP port " + options.bind() + ": " + reason, e);
    }
  }

  private BoundChannel open(Endpoint bind, boolean reuseAddress) throws IOException {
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
      if (dontFragment) {
        channel.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
      }
      kernelDrops.bind(channel, bind);
      if (bind.isMulticast()) {
        join(channel, bind.address());
      }
      channel.register(selector, SelectionKey.OP_READ);
      return new BoundChannel(channel, Endpoint.of((InetSocketAddress) channel.getLocalAddress()));
    } catch (IOException | UnsupportedOperationException e) {
      try (channel) {
        throw e;
      }
    }
  }

  /// Joins a multicast group on every multicast-capable interface that is up, because [PortOptions]
  /// does not name an interface.
  private static void join(DatagramChannel channel, InetAddress group) throws IOException {
    int joined = 0;
    for (NetworkInterface networkInterface : NetworkInterface.networkInterfaces().toList()) {
      if (isUpWithMulticast(networkInterface)) {
        var _ = channel.join(group, networkInterface);
        joined++;
      }
    }
    if (joined == 0) {
      throw new IOException("no active interface supports multicast");
    }
  }

  private static boolean isUpWithMulticast(NetworkInterface networkInterface) {
    try {
      return networkInterface.isUp() && networkInterface.supportsMulticast();
    } catch (SocketException e) {
      return false; // the interface has been removed
    }
  }

  /// Returns the address of the primary channel.
  Endpoint local() {
    return primary.local;
  }

  /// Returns the number of channels.
  int count() {
    return boundChannels.size();
  }

  /// Returns a channel by its index. Index 0 is the primary channel.
  BoundChannel get(int index) {
    return boundChannels.get(index);
  }

  /// Returns the channel to send from a given source address: the one that is bound to that
  /// address, or else the primary channel.
  ///
  /// @param high the upper 64 bits of the source address, as in [Endpoint]
  /// @param low the lower 64 bits of the source address
  DatagramChannel channelForSource(long high, long low) {
    for (int i = 1; i < boundChannels.size(); i++) {
      Endpoint local = boundChannels.get(i).local;
      if (local.low() == low && local.high() == high) {
        return boundChannels.get(i).channel;
      }
    }
    return primary.channel;
  }

  /// Rescans the local addresses, at most once per [#RESCAN_INTERVAL_NS]. Call it when the primary
  /// channel has received a datagram, possibly for a new address, and the other channels are
  /// drained.
  void rescanIfDue() {
    if (System.nanoTime() - lastScanNs >= RESCAN_INTERVAL_NS) {
      syncWithLocalAddresses();
    }
  }

  /// Opens and closes channels to match the current local addresses. Does nothing unless the port
  /// is bound to the wildcard address. It also does nothing if SO_REUSEADDR was requested, because
  /// another socket may then be bound to one of those addresses.
  private void syncWithLocalAddresses() {
    if (!primary.local.isAnyLocal() || options.reuseAddress()) {
      return;
    }
    // `missing` starts with all local addresses. The filter below removes those that have a
    // channel, and selects the channels whose address no longer exists.
    Set<Endpoint> missing = HostAddresses.of(primary.local);
    lastScanNs = System.nanoTime();
    for (BoundChannel stale :
        boundChannels.stream().skip(1).filter(bound -> !missing.remove(bound.local)).toList()) {
      boundChannels.remove(stale);
      close(stale.channel);
    }
    if (missing.isEmpty()) {
      return;
    }
    // SO_REUSEADDR is set only while binding, so that other sockets cannot use that option to share
    // the port afterwards.
    setReuseAddress(true);
    missing.stream()
        .limit(MAX_CHANNELS - boundChannels.size())
        .flatMap(address -> tryOpen(address).stream())
        .forEach(boundChannels::add);
    setReuseAddress(false);
  }

  private Optional<BoundChannel> tryOpen(Endpoint address) {
    try {
      return Optional.of(open(address, true));
    } catch (IOException | UnsupportedOperationException e) {
      // The platform does not allow this bind, or the address is not usable yet. The primary
      // channel receives the datagrams for this address instead.
      return Optional.empty();
    }
  }

  private void setReuseAddress(boolean enabled) {
    for (BoundChannel bound : boundChannels) {
      try {
        bound.channel.setOption(StandardSocketOptions.SO_REUSEADDR, enabled);
      } catch (IOException e) {
        throw new PortException(
            "cannot set SO_REUSEADDR on " + bound.local + ": " + e.getMessage(), e);
      }
    }
  }

  /// Sets or clears the Don't Fragment (DF) bit on all channels.
  ///
  /// @return false if the platform does not support the option
  boolean setDontFragment(boolean enabled) throws IOException {
    SocketOption<Boolean> option = ExtendedSocketOptions.IP_DONTFRAGMENT;
    if (!primary.channel.supportedOptions().contains(option)) {
      return false;
    }
    for (BoundChannel bound : boundChannels) {
      bound.channel.setOption(option, enabled);
    }
    dontFragment = enabled;
    return true;
  }

  void close() {
    boundChannels.forEach(bound -> close(bound.channel));
  }

  private void close(DatagramChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      throw new PortException("closing port " + primary.local + " failed: " + e.getMessage(), e);
    }
  }
}
