package org.vexor.netty;

import io.netty.channel.ChannelOutboundBuffer;
import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketPort;

/// Writes datagrams directly into a channel's send buffers, bypassing its pipeline and outbound
/// queue. It is meant for code that produces datagrams in native memory. Confined to the event
/// loop.
///
/// It sends only in the address family of [PacketDatagramChannel#port].
///
/// Call [#begin], then [#reserve] and either [#commit] or [#cancel] for each datagram, then [#end].
/// The datagrams are sent in the current loop iteration, after messages that were flushed earlier.
@API(status = API.Status.STABLE)
public final class PortWriter {
  /// Returned by [#reserve] when the send queue is full.
  public static final long FULL = 0;

  private final PacketDatagramChannel channel;

  PortWriter(PacketDatagramChannel channel) {
    this.channel = channel;
  }

  /// Flushes the channel's queued messages and checks whether direct writes are possible.
  ///
  /// @param lengthBytes the maximum length of the datagrams to be written
  /// @return false if messages are still queued, since direct writes would overtake them, or if the
  ///   channel has no open port whose send buffers are native and large enough
  public boolean begin(int lengthBytes) {
    if (hasQueuedMessages()) {
      var _ = channel.flush();
    }
    return channel.port().isPresent()
        && !hasQueuedMessages()
        && lengthBytes <= port().maxPayloadBytes()
        && port().sendSegment().isNative();
  }

  private boolean hasQueuedMessages() {
    ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
    return outbound == null || outbound.totalPendingWriteBytes() > 0;
  }

  private PacketPort port() {
    return channel.port().orElseThrow();
  }

  /// Reserves space for one datagram.
  ///
  /// @return the native address of `lengthBytes` writable bytes, or [#FULL]
  public long reserve(int lengthBytes) {
    PacketPort port = port();
    long offset = port.reserve(lengthBytes);
    if (offset == PacketPort.FULL && port.flush() > 0) {
      offset = port.reserve(lengthBytes);
    }
    return offset < 0 ? FULL : port.sendSegment().address() + offset;
  }

  /// Queues the first `lengthBytes` of the last reservation for sending.
  public void commit(int lengthBytes, Endpoint to) {
    port().commit(lengthBytes, to.high(), to.low(), to.port());
  }

  /// Discards the last reservation.
  public void cancel() {
    port().cancel();
  }

  /// Schedules a flush of the committed datagrams.
  public void end() {
    channel.registration().requestFlush();
  }

  /// Sends the committed datagrams at once, instead of later in the current loop iteration. This
  /// lowers their latency, at the cost of a system call that other datagrams could have shared.
  public void flush() {
    if (channel.port().isPresent()) {
      int _ = port().flush();
    }
  }
}
