package org.vexor.masque.local;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.vexor.base.Shutdown;
import org.vexor.linux.process.EventFd;
import org.vexor.linux.process.PollSet;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.ReceiveBatch;
import org.vexor.linux.socket.SocketOption;
import org.vexor.linux.socket.UdpSocket;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// Tunnels the UDP datagrams that TPROXY intercepts, with one tunnel per pair of sender and
/// original destination. Each reply carries the original destination as its source address. Replies
/// are sent through [RawReplies] or, if raw sockets are not permitted, through a socket that is
/// bound to that address.
///
/// The listening socket is not a Netty channel, because Netty does not report the original
/// destination of IPv6 datagrams. A dedicated thread waits until the socket is readable, and the
/// event loop then reads from it.
final class TransparentUdp implements AutoCloseable {
  /// The maximum size of a datagram.
  private static final int MAX_DATAGRAM_BYTES = 1 << 16;

  private static final int BATCH_SIZE = 16;

  private final UdpSocket socket;
  private final Endpoint localAddress;
  private final EventLoop loop;
  private final MasqueClient client;
  private final ListenerCounters counters;
  private final TunnelObserver listener;
  private final Function<InetSocketAddress, UdpTarget> targets;
  private final TunnelTable<Flow> tunnels;
  private final Arena arena = Arena.ofShared();
  private final ReceiveBatch batch = new ReceiveBatch(arena, BATCH_SIZE, MAX_DATAGRAM_BYTES);
  private final EventFd wakeup = new EventFd();
  private final Thread pollThread;
  private final Optional<RawReplies> rawReplies;
  private volatile boolean closed;

  /// The key of a tunnel: the sender's address and the original destination.
  private record Flow(InetSocketAddress sender, InetSocketAddress target) {}

  /// Binds an ephemeral port and starts receiving.
  ///
  /// @param address the loopback address to bind; its port is ignored
  /// @throws org.vexor.linux.KernelException if CAP_NET_ADMIN is missing or the address cannot be
  ///   bound
  TransparentUdp(
      Endpoint address,
      EventLoop loop,
      MasqueClient client,
      ListenerLimits limits,
      ListenerCounters counters,
      TunnelObserver listener,
      Function<InetSocketAddress, UdpTarget> targets) {
    boolean isIpv4 = Endpoint.isIpv4(address.high(), address.low());
    socket = UdpSocket.open(isIpv4 ? AddressFamily.INET : AddressFamily.INET6);
    try {
      socket.set(SocketOption.IP_TRANSPARENT, 1);
      socket.set(isIpv4 ? SocketOption.IP_RECVORIGDSTADDR : SocketOption.IPV6_RECVORIGDSTADDR, 1);
      socket.bind(address.high(), address.low(), 0);
      localAddress = new Endpoint(address.high(), address.low(), socket.localPort());
    } catch (RuntimeException e) {
      socket.close();
      throw e;
    }
    this.loop = loop;
    this.client = client;
    this.counters = counters;
    this.listener = listener;
    this.targets = targets;
    tunnels = new TunnelTable<>(loop, limits, counters);
    rawReplies = RawReplies.open(socket.family(), counters, listener);
    pollThread =
        Thread.ofPlatform().daemon().name("transparent-" + localAddress).start(this::pollLoop);
  }

  Endpoint address() {
    return localAddress;
  }

  private void pollLoop() {
    try (var pollSet = new PollSet(2)) {
      int _ = pollSet.add(socket.descriptor(), PollSet.POLLIN);
      int _ = pollSet.add(wakeup.file(), PollSet.POLLIN);
      while (!closed) {
        if (pollSet.await(-1) > 0 && !closed) {
          // Wait until the event loop has read the batch. Under overload, datagrams then queue up
          // and are dropped in the kernel, rather than in this process.
          var _ = loop.submit(this::receive).awaitUninterruptibly();
        }
      }
    } catch (RejectedExecutionException _) {
      // The event loop has shut down, so stop polling.
    }
  }

  private void receive() {
    int count = batch.receive(socket.number());
    for (int index = 0; index < count; index++) {
      Optional<InetSocketAddress> target = batch.originalTarget(index);
      if (target.isEmpty()
          || Endpoint.of(target.get()).equals(localAddress)
          || target.get().getPort() == 0) {
        counters.unexpectedSenders.increment(); // not intercepted, or sent to port 0
      } else {
        send(index, new Flow(sender(index), target.get()));
      }
    }
  }

  private InetSocketAddress sender(int index) {
    return new Endpoint(batch.sourceHigh(index), batch.sourceLow(index), batch.sourcePort(index))
        .toSocketAddress();
  }

  private void send(int index, Flow flow) {
    int length = batch.length(index);
    ByteBuf payload =
        PooledByteBufAllocator.DEFAULT
            .directBuffer(Math.max(1, length))
            .writeBytes(batch.payload().asSlice(batch.offset(index), length).asByteBuffer());
    tunnels.send(flow, () -> openTunnel(flow), payload);
  }

  private UdpTunnel openTunnel(Flow flow) {
    UdpTarget target = targets.apply(flow.target());
    if (rawReplies.isPresent()) {
      return client.open(
          target,
          rawReplies
              .get()
              .listener(target, Endpoint.of(flow.target()), Endpoint.of(flow.sender())));
    }
    Channel replySocket =
        new Bootstrap()
            .group(loop)
            .channel(EpollDatagramChannel.class)
            .option(EpollChannelOption.IP_TRANSPARENT, true)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, LocalPort.WRITE_WATER_MARK)
            .handler(new ChannelInboundHandlerAdapter())
            .bind(flow.target())
            .channel();
    return client.open(target, new SocketReplies(replySocket, flow.sender(), target));
  }

  @Override
  public void close() {
    closed = true;
    wakeup.signal();
    Shutdown.join(pollThread);
    var _ = loop.submit(tunnels::close).awaitUninterruptibly();
    socket.close();
    rawReplies.ifPresent(RawReplies::close);
    wakeup.close();
    arena.close();
  }

  /// Sends a tunnel's replies through a dedicated socket, which it closes when the tunnel closes.
  private final class SocketReplies extends LocalReplies {
    private final Channel replySocket;

    private SocketReplies(Channel replySocket, InetSocketAddress sender, UdpTarget target) {
      super(replySocket, sender, target, counters, listener);
      this.replySocket = replySocket;
    }

    @Override
    public void state(UdpTunnel tunnel, TunnelState state) {
      super.state(tunnel, state);
      if (state instanceof TunnelState.Closed) {
        var _ = replySocket.close();
      }
    }
  }
}
