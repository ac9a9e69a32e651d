package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;
import org.vexor.masque.capsule.CapsuleParser;
import org.vexor.masque.capsule.CapsuleReceiver;
import org.vexor.masque.capsule.CapsuleType;
import org.vexor.masque.capsule.CapsuleWriter;
import org.vexor.masque.capsule.Varint;
import org.vexor.masque.datagram.DatagramHeader;
import org.vexor.masque.datagram.DatagramReceiver;

/// Carries UDP payloads on the stream of an accepted CONNECT-UDP request (RFC 9298 §5), on both the
/// client and the proxy. It sends QUIC DATAGRAM frames if they were negotiated and DATAGRAM
/// capsules otherwise, and receives both. Confined to the stream's event loop.
public final class UdpFlow implements StreamListener, DatagramReceiver {
  /// The maximum size of a UDP payload: 65,535 bytes minus the 8-byte UDP header.
  public static final int MAX_UDP_PAYLOAD_BYTES = 65_527;

  private final RequestStream stream;
  private final UdpFlowHandler handler;
  private final FlowCounters counters;
  private final CapsuleParser capsuleParser;
  private final SendBacklog backlog;

  /// The context ID that [#send(ByteBuf)] uses, and whose payloads are passed to
  /// [UdpFlowHandler#payload(ByteBuf)].
  private long defaultContextId = DatagramHeader.UDP_PAYLOAD;

  /// Whether a payload was dropped for lack of queue space, so that the handler must be notified
  /// when the stream becomes writable.
  private boolean awaitsWritable;

  /// Whether payloads were delivered since the last call of [UdpFlowHandler#payloadsRead].
  private boolean readCompletePending;

  private boolean isClosed;

  /// The result of sending a payload.
  public enum Sent {
    /// Queued for sending. If congestion delays the payload too long, it is still dropped, as
    /// [FlowDrop#SEND_QUEUE_FULL].
    QUEUED,
    /// Dropped, as [FlowDrop#SEND_TOO_LARGE].
    TOO_LARGE,
    /// Dropped, as [FlowDrop#SEND_QUEUE_FULL].
    QUEUE_FULL,
    /// Dropped, as [FlowDrop#SEND_CLOSED].
    CLOSED
  }

  /// Creates a flow. The caller must make it the stream's listener, and then call [#open].
  ///
  /// @param counters the counters to update, which happens on the stream's event loop
  public UdpFlow(RequestStream stream, UdpFlowHandler handler, FlowCounters counters) {
    this.stream = stream;
    this.handler = handler;
    this.counters = counters;
    this.backlog = new SendBacklog(stream, this::onExpired);
    this.capsuleParser =
        new CapsuleParser(
            stream.allocator(), new CapsuleHandler(), Varint.MAX_BYTES + MAX_UDP_PAYLOAD_BYTES);
  }

  /// Starts receiving datagrams. Datagrams that arrived earlier and were buffered are delivered
  /// during this call.
  public void open() {
    stream.acceptDatagrams(this);
    sendBacklog();
  }

  /// Sets the default context ID for sending and receiving, which is initially 0 (RFC 9298 §4).
  public void useContext(long contextId) {
    defaultContextId = contextId;
  }

  /// Sends a payload with the default context ID.
  ///
  /// @param payload the payload, whose readable bytes are consumed; the caller must release it
  public Sent send(ByteBuf payload) {
    return send(defaultContextId, payload);
  }

  /// Sends a payload with the given context ID.
  ///
  /// @param payload the payload, whose readable bytes are consumed; the caller must release it
  public Sent send(long contextId, ByteBuf payload) {
    int length = payload.readableBytes();
    int contextIdBytes = Varint.length(contextId);
    if (isClosed) {
      return drop(payload, FlowDrop.SEND_CLOSED, Sent.CLOSED);
    }
    if (length > maxPayloadBytes(contextIdBytes)
        && !stream.holdsDatagram(contextIdBytes + length)) {
      return drop(payload, FlowDrop.SEND_TOO_LARGE, Sent.TOO_LARGE);
    }
    sendBacklog();
    if (backlog.isEmpty() && isWritable()) {
      return write(payload, contextId);
    }
    if (backlog.offer(contextId, payload)) {
      return Sent.QUEUED;
    }
    awaitsWritable = true;
    return drop(payload, FlowDrop.SEND_QUEUE_FULL, Sent.QUEUE_FULL);
  }

  /// Not left to [#writable] alone, which a stream cannot call before the flow is its listener.
  private void sendBacklog() {
    if (!backlog.isEmpty() && isWritable()) {
      backlog.drain(this::isWritable, this::write);
      flush();
    }
  }

  private boolean isWritable() {
    return stream.hasDatagrams() ? stream.isDatagramWritable() : stream.isWritable();
  }

  private Sent write(ByteBuf payload, long contextId) {
    int length = payload.readableBytes();
    boolean asCapsule = !stream.hasDatagrams();
    if (asCapsule) {
      writeCapsule(contextId, payload, length);
    } else if (!stream.sendDatagram(contextId, payload)) {
      awaitsWritable = true;
      return drop(payload, FlowDrop.SEND_QUEUE_FULL, Sent.QUEUE_FULL);
    }
    counters.sent(length, asCapsule);
    return Sent.QUEUED;
  }

  private void onExpired() {
    counters.dropped(FlowDrop.SEND_QUEUE_FULL);
    handler.expired();
  }

  private Sent drop(ByteBuf payload, FlowDrop reason, Sent outcome) {
    payload.skipBytes(payload.readableBytes());
    counters.dropped(reason);
    return outcome;
  }

  private void writeCapsule(long contextId, ByteBuf payload, int length) {
    int valueBytes = Varint.length(contextId) + length;
    int headerBytes = CapsuleWriter.headerBytes(CapsuleType.DATAGRAM, valueBytes);
    ByteBuf capsule = stream.allocator().directBuffer(headerBytes + valueBytes);
    CapsuleWriter.writeHeader(capsule, CapsuleType.DATAGRAM, valueBytes);
    Varint.write(capsule, contextId);
    capsule.writeBytes(payload);
    stream.write(capsule);
  }

  /// Flushes the queued capsules. Call it after each batch of payloads.
  public void flush() {
    stream.flush();
  }

  /// Returns the current maximum payload size. With QUIC DATAGRAM frames it depends on the path
  /// MTU; with capsules it is [#MAX_UDP_PAYLOAD_BYTES].
  public int maxPayloadBytes() {
    return maxPayloadBytes(Varint.length(defaultContextId));
  }

  private int maxPayloadBytes(int contextIdBytes) {
    return stream.hasDatagrams()
        ? Math.max(0, stream.maxDatagramBytes() - contextIdBytes)
        : MAX_UDP_PAYLOAD_BYTES;
  }

  /// Whether payloads currently use QUIC DATAGRAM frames.
  public boolean usesDatagrams() {
    return stream.hasDatagrams();
  }

  public boolean isOpen() {
    return !isClosed;
  }

  public FlowCounters counters() {
    return counters;
  }

  public RequestStream stream() {
    return stream;
  }

  /// Closes the tunnel cleanly.
  public void close() {
    if (!isClosed) {
      backlog.drain(() -> true, this::write);
      stream.finish();
      end(new FlowEnd(FlowEnd.Kind.LOCAL, 0, ""));
    }
  }

  /// Resets the stream with `error`, and ends the tunnel.
  ///
  /// @param text the explanation that the handler receives in the [FlowEnd]
  public void abort(StreamError error, String text) {
    if (!isClosed) {
      stream.abort(error);
      end(new FlowEnd(FlowEnd.Kind.LOCAL, 0, text));
    }
  }

  private void abortAsMalformed(StreamError error, String text) {
    if (!isClosed) {
      stream.abort(error);
      end(new FlowEnd(FlowEnd.Kind.MALFORMED, 0, text));
    }
  }

  private void end(FlowEnd flowEnd) {
    if (!isClosed) {
      isClosed = true;
      capsuleParser.close();
      backlog.drain(() -> true, (_, _) -> counters.dropped(FlowDrop.SEND_CLOSED));
      handler.ended(flowEnd);
    }
  }

  @Override
  public void data(ByteBuf bytes) {
    if (!isClosed && !capsuleParser.parse(bytes)) {
      abortAsMalformed(StreamError.MESSAGE, "a malformed capsule");
    }
  }

  @Override
  public void dataRead() {
    if (readCompletePending) {
      readCompletePending = false;
      handler.payloadsRead();
    }
  }

  @Override
  public void datagram(ByteBuf httpDatagram) {
    if (!isClosed) {
      receive(httpDatagram);
    }
  }

  @Override
  public void datagramsRead() {
    dataRead();
  }

  private void receive(ByteBuf httpDatagram) {
    long contextId = Varint.read(httpDatagram);
    int length = httpDatagram.readableBytes();
    if (contextId == Varint.INCOMPLETE) {
      counters.dropped(FlowDrop.RECEIVE_MALFORMED);
    } else if (contextId == DatagramHeader.UDP_PAYLOAD && length > MAX_UDP_PAYLOAD_BYTES) {
      abortAsMalformed(StreamError.MESSAGE, "a UDP payload of more than 65527 bytes");
    } else if (contextId == defaultContextId) {
      counters.received(length);
      readCompletePending = true;
      handler.payload(httpDatagram);
    } else if (handler.payload(contextId, httpDatagram)) {
      counters.received(length);
      readCompletePending = true;
    } else {
      counters.dropped(FlowDrop.RECEIVE_UNKNOWN_CONTEXT);
    }
  }

  @Override
  public void finished() {
    if (isClosed) {
      return;
    }
    dataRead();
    if (capsuleParser.finish()) {
      stream.finish();
      end(new FlowEnd(FlowEnd.Kind.FINISHED, 0, ""));
    } else {
      abortAsMalformed(StreamError.MESSAGE, "the stream ended within a capsule");
    }
  }

  @Override
  public void aborted(long code) {
    if (!isClosed) {
      stream.abort(StreamError.CANCELLED);
      end(new FlowEnd(FlowEnd.Kind.ABORTED, code, ""));
    }
  }

  @Override
  public void writable() {
    sendBacklog();
    if (awaitsWritable && !isClosed) {
      awaitsWritable = false;
      handler.writable();
    }
  }

  @Override
  public void maxDatagramChanged() {
    if (!isClosed) {
      handler.maxPayloadChanged();
    }
  }

  @Override
  public void closed() {
    end(new FlowEnd(FlowEnd.Kind.CONNECTION_LOST, 0, ""));
  }

  private final class CapsuleHandler implements CapsuleReceiver {
    @Override
    public boolean wants(long type, long lengthBytes) {
      return type == CapsuleType.DATAGRAM || handler.wantsCapsule(type);
    }

    @Override
    public boolean capsule(long type, ByteBuf value) {
      if (type == CapsuleType.DATAGRAM) {
        receive(value);
      } else if (!handler.capsule(type, value)) {
        return false;
      }
      return !isClosed;
    }

    @Override
    public void skipped(long type, long lengthBytes, boolean tooLong) {
      // The capsule is larger than the largest valid DATAGRAM capsule. A payload that exceeds the
      // UDP maximum must abort the stream (RFC 9298 §5).
      if (tooLong) {
        String name =
            type == CapsuleType.DATAGRAM ? "DATAGRAM" : "type 0x" + Long.toHexString(type);
        abortAsMalformed(
            StreamError.MESSAGE, "a " + name + " capsule of " + lengthBytes + " bytes");
      }
    }
  }
}
