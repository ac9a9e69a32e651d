package org.vexor.packet.channel;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.LibcMessages;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.LinkLocalCheck;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.LocalAddressCache;
import org.vexor.packet.frame.OversizedDatagrams;
import org.vexor.packet.frame.ReceiveFramePool;
import org.vexor.packet.frame.RingPort;
import org.vexor.packet.frame.SendRing;

/// A UDP port of a [ChannelEngine], which sends and receives through `DatagramChannel`s. A port
/// that is bound to the wildcard address can have one channel for each local address.
///
/// Outgoing datagrams wait in the slots of a [SendRing]. Incoming ones are received into the
/// engine's buffers, which are called frames. IP addresses are passed as their upper (`high`) and
/// lower (`low`) 64 bits, as in [Endpoint].
final class ChannelPort extends RingPort {
  /// The maximum number of datagrams from one channel per call of [#receive], for fairness.
  private static final int RECEIVE_LIMIT = 256;

  private static final long DROP_POLL_INTERVAL_NS = 1_000_000_000L;

  private final ChannelEngine engine;
  private final PortChannels channels;
  private final Endpoint local;
  private final LinkLocalCheck linkLocalCheck = new LinkLocalCheck();

  /// The local address that each peer last sent to, which is the source address for replies.
  private final LocalAddressCache replyAddresses;

  private final PortOptions portOptions;
  private final DatagramHandler handler;

  /// A view of the send ring's memory.
  private final ByteBuffer sendBuffer;

  /// The reused view through which the handler reads the current datagram.
  private final FrameDatagram datagram;

  /// Whether a datagram has arrived since the last [#countKernelDrops], so a buffer may have
  /// filled.
  private boolean mayHaveDrops;

  private long lastDropPollNs = System.nanoTime();

  ChannelPort(
      ChannelEngine engine,
      PortChannels channels,
      PortOptions portOptions,
      EngineOptions options,
      DatagramHandler handler,
      TrafficCounters counters) {
    this(engine, channels, portOptions, options, handler, counters, createReplyAddresses(channels));
  }

  private ChannelPort(
      ChannelEngine engine,
      PortChannels channels,
      PortOptions portOptions,
      EngineOptions options,
      DatagramHandler handler,
      TrafficCounters counters,
      LocalAddressCache replyAddresses) {
    super(
        SendRing.allocate(options, counters), counters, options.maxPayloadBytes(), replyAddresses);
    this.replyAddresses = replyAddresses;
    this.engine = engine;
    this.portOptions = portOptions;
    this.channels = channels;
    this.local = channels.local();
    this.handler = handler;
    this.sendBuffer = sendSegment().asByteBuffer();
    this.datagram = new FrameDatagram(engine.frames(), engine.framePool());
  }

  /// Returns the cache for [#replyAddresses]. A port that is bound to a specific address always
  /// replies from that address, so its cache stores nothing.
  private static LocalAddressCache createReplyAddresses(PortChannels channels) {
    return channels.local().isAnyLocal() ? LocalAddressCache.create() : LocalAddressCache.NONE;
  }

  @Override
  public Endpoint localEndpoint() {
    return local;
  }

  /// Receives from each channel until it is drained or has reached [#RECEIVE_LIMIT]. Stops early if
  /// the port is closed or no receive buffer is free.
  ///
  /// @return the number of datagrams received, including those that were then dropped
  int receive() {
    int totalReceived = 0;
    boolean receivedOnPrimary = false;
    boolean drained = true;
    for (int i = 0; i < channels.count(); i++) {
      PortChannels.BoundChannel boundChannel = channels.get(i);
      int received = 0;
      while (isOpen() && received < RECEIVE_LIMIT && receiveOne(boundChannel)) {
        received++;
      }
      totalReceived += received;
      receivedOnPrimary |= i == 0 && received > 0;
      drained &= received < RECEIVE_LIMIT;
    }
    // On a wildcard port, the primary channel (index 0) receives the datagrams for local addresses
    // that have no channel of their own. Traffic on it may mean that the host has a new address, so
    // rescan the host's addresses.
    if (receivedOnPrimary && drained && isOpen()) {
      channels.rescanIfDue();
    }
    mayHaveDrops |= totalReceived > 0;
    if (mayHaveDrops && System.nanoTime() - lastDropPollNs > DROP_POLL_INTERVAL_NS) {
      countKernelDrops();
    }
    return totalReceived;
  }

  private void countKernelDrops() {
    mayHaveDrops = false;
    lastDropPollNs = System.nanoTime();
    counters().dropped(DropReason.RECEIVE_BUFFER_FULL, channels.kernelDrops.takeNew());
  }

  @Override
  public boolean set(PortSetting setting, int value) {
    try {
      return setting == PortSetting.UNFRAGMENTED && channels.setDontFragment(value != 0);
    } catch (IOException e) {
      throw new PortException("cannot set IP_DONTFRAGMENT on " + local + ": " + e.getMessage(), e);
    }
  }

  /// Receives one datagram, and delivers or drops it. Returns false if no datagram was available or
  /// no receive buffer was free.
  private boolean receiveOne(PortChannels.BoundChannel boundChannel) {
    ReceiveFramePool framePool = engine.framePool();
    // Allocate a frame from the engine's pool.
    int frame = framePool.take();
    if (frame == ReceiveFramePool.NONE) {
      return false;
    }
    try {
      ByteBuffer buffer = engine.frameBuffer(frame).clear();
      InetSocketAddress source = receiveFrom(boundChannel.channel(), buffer);
      if (source == null) {
        return false;
      }
      int length = buffer.position();
      if (length > maxPayloadBytes()) {
        OversizedDatagrams.drop(this);
        return true;
      }
      Endpoint sender = Endpoint.of(source);
      if (!portOptions.admits(sender.high(), sender.low())) {
        counters().dropped(DropReason.RECEIVE_NOT_ALLOWED, 1);
        return true;
      }
      counters().received(length);
      datagram.payload(frame, (long) frame * buffer.capacity(), length, System.nanoTime());
      datagram.source(sender.high(), sender.low(), sender.port());
      setTarget(boundChannel.local(), sender);
      handler.onDatagram(this, datagram);
      return true;
    } finally {
      // Free the frame, unless the handler has retained it.
      framePool.give(frame);
    }
  }

  /// Sets the datagram's destination address and, if that is known, records it as the source
  /// address for replies to `sender`.
  private void setTarget(Endpoint target, Endpoint sender) {
    // An all-zero address and the interface index 0 both mean "unknown".
    if (target.isAnyLocal()) {
      datagram.target(0, 0, 0);
    } else {
      datagram.target(target.high(), target.low(), 0);
      replyAddresses.note(sender.high(), sender.low(), sender.port(), target.high(), target.low());
    }
  }

  private @Nullable InetSocketAddress receiveFrom(DatagramChannel channel, ByteBuffer buffer) {
    while (true) {
      try {
        SocketAddress source = channel.receive(buffer);
        return (InetSocketAddress) source;
      } catch (PortUnreachableException e) {
        // An ICMP error for an earlier send. The exception has cleared it, so retry.
        buffer.clear();
      } catch (IOException e) {
        throw new PortException("receiving on " + local + " failed: " + e.getMessage(), e);
      }
    }
  }

  @Override
  public int flush() {
    SendRing ring = ring();
    int sent = 0;
    while (ring.size() > 0) {
      // Position 0 is the oldest queued datagram.
      int slot = ring.slot(0);
      Outcome outcome = sendOne(slot);
      if (outcome == Outcome.WOULD_BLOCK) {
        return sent;
      }
      if (outcome == Outcome.SENT) {
        counters().sent(ring.length(slot));
        sent++;
      }
      ring.pop(1);
    }
    return sent;
  }

  private enum Outcome {
    SENT,
    WOULD_BLOCK,
    DROPPED
  }

  /// Sends the datagram in a slot of the send ring, and counts it as dropped if it cannot be sent.
  /// The slot holds the destination (`high`, `low`, `port`) and the source address (`fromHigh`,
  /// `fromLow`).
  private Outcome sendOne(int slot) {
    SendRing ring = ring();
    int length = ring.length(slot);
    int offset = Math.toIntExact(ring.offset(slot));
    sendBuffer.limit(offset + length).position(offset);
    boolean sameFamily = local.isIpv4() == Endpoint.isIpv4(ring.high(slot), ring.low(slot));
    if (!sameFamily || ring.port(slot) == 0 || linkLocalCheck.isAmbiguous(ring.high(slot))) {
      counters().dropped(DropReason.SEND_UNREACHABLE, 1);
      return Outcome.DROPPED;
    }
    var to =
        new InetSocketAddress(Endpoint.address(ring.high(slot), ring.low(slot)), ring.port(slot));
    try {
      int written =
          channels.channelForSource(ring.fromHigh(slot), ring.fromLow(slot)).send(sendBuffer, to);
      return written == 0 && length > 0 ? Outcome.WOULD_BLOCK : Outcome.SENT;
    } catch (IOException e) {
      counters().dropped(dropReason(e), 1);
      return Outcome.DROPPED;
    }
  }

  /// Derives the drop reason from the exception's message, because the JDK does not expose errno.
  private static DropReason dropReason(IOException e) {
    if (LibcMessages.isCausedBy(e, "Message too long")) {
      return DropReason.SEND_TOO_LARGE;
    }
    return e instanceof NoRouteToHostException
            || LibcMessages.isCausedBy(e, "Network is unreachable")
        ? DropReason.SEND_UNREACHABLE
        : DropReason.SEND_REFUSED;
  }

  /// Releases the port's resources. Called once, when the port is closed.
  @Override
  protected void release() {
    try {
      countKernelDrops();
      channels.close();
    } finally {
      engine.onPortClosed(this);
    }
  }
}
