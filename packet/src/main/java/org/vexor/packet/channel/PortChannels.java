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

/// The channels of one port: the one that was asked for and, where that is bound to all addresses,
/// one for each that the host has.
///
/// Java says neither where a datagram was sent to, nor lets an answer leave from an address of
/// one's choosing; of a channel that is bound to it both are known. The kernel gives a datagram to
/// the channel with its address, and to the first one what none is for: groups, broadcasts, and
/// addresses that are new.
///
/// Owner thread only.
final class PortChannels {
  /// One of them, and where it is bound.
  record Bound(DatagramChannel channel, Endpoint local) {}

  /// Each is asked for datagrams in every turn. Who has more addresses gets those of the others by
  /// the first channel.
  private static final int MOST = 64;

  /// How often the addresses are listed at most.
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

  /// @throws PortException when the number cannot be had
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

  /// On every interface that can: which one the group is reached by is not told here.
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
      return false; // it is gone since it was listed
    }
  }

  /// Where the port is bound.
  Endpoint local() {
    return first.local;
  }

  int count() {
    return all.size();
  }

  Bound get(int index) {
    return all.get(index);
  }

  /// The channel of an address of this host; the first one when there is none.
  DatagramChannel from(long high, long low) {
    for (int i = 1; i < all.size(); i++) {
      Endpoint local = all.get(i).local;
      if (local.low() == low && local.high() == high) {
        return all.get(i).channel;
      }
    }
    return first.channel;
  }

  /// The first channel got something, perhaps for an address that is new: looks for such, when the
  /// others have nothing left to be read. Not for each datagram.
  void look() {
    if (System.nanoTime() - lookedNs >= LOOK_NS) {
      follow();
    }
  }

  /// Opens and closes channels as the host's addresses are now. Those of a number that others may
  /// share (SO_REUSEADDR) are left alone: one of them may have an address of its own.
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
    // The number is shared among these channels, and with nobody else once they are bound.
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
      // Not on this system, or not there yet: its datagrams come by the first channel.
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

  /// Whether datagrams may be cut up on their way.
  ///
  /// @return false when this system has no such option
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
