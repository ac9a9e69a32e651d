package org.vexor.packet.connected;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.vexor.linux.Errno;
import org.vexor.linux.socket.ReceiveBatch;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;

/// Receives datagrams from connected sockets into shared buffers, and splits messages that the
/// kernel coalesced (UDP_GRO).
final class ConnectedReceiver {
  /// The number of datagrams after which [#receive] stops reading a socket in one iteration of the
  /// event loop. A batch is always delivered in full, so coalesced messages may exceed this limit.
  ///
  /// The limit is deliberately high. The kernel has already spent CPU time on the queued datagrams,
  /// and turning to other work sooner would let the socket's receive buffer overflow.
  private static final int MAX_PER_CYCLE = 512;

  /// The maximum number of messages per recvmmsg call.
  private static final int BATCH_SIZE = 64;

  /// The size of the buffer for one message. It fits the headroom, in which a handler may write
  /// headers before the payload, and the largest UDP payload; unused pages are never touched. The
  /// 17 extra cache lines of 64 bytes make consecutive buffers start in different CPU cache sets.
  private static final int BUFFER_BYTES =
      ConnectedSockets.HEADROOM + ConnectedSockets.MAX_MESSAGE_BYTES + 17 * 64;

  private final TrafficCounters counters;
  private final MemorySegment buffers =
      Arena.ofAuto().allocate((long) BATCH_SIZE * BUFFER_BYTES, ConnectedSockets.HEADROOM);
  private final ByteBuffer buffersView = buffers.asByteBuffer();
  private final ReceiveBatch batch =
      new ReceiveBatch(Arena.ofAuto(), BATCH_SIZE, buffers, ConnectedSockets.MAX_MESSAGE_BYTES);

  ConnectedReceiver(TrafficCounters counters) {
    this.counters = counters;
    for (int i = 0; i < BATCH_SIZE; i++) {
      batch.point(i, (long) i * BUFFER_BYTES + ConnectedSockets.HEADROOM);
    }
  }

  /// Returns a view of the memory that holds all payloads.
  ByteBuffer memory() {
    return buffersView.duplicate().clear();
  }

  /// Receives a socket's datagrams and passes them to its handler, until the socket is drained,
  /// reports an error or is closed, or [#MAX_PER_CYCLE] is reached.
  ///
  /// @return the number of datagrams delivered
  int receive(ConnectedSocket socket) {
    int delivered = 0;
    boolean mayHaveMore = true;
    while (mayHaveMore && delivered < MAX_PER_CYCLE) {
      // Estimate how many messages fit in the limit, from the number of datagrams in the socket's
      // last message.
      int capacity =
          Math.clamp((MAX_PER_CYCLE - delivered) / socket.lastGroSegments, 1, BATCH_SIZE);
      // The number of messages, or a negated errno.
      int messages = batch.receive(socket.socket().number(), capacity);
      if (messages <= 0) {
        if (messages != 0 && -messages != Errno.EAGAIN && -messages != Errno.EINTR) {
          socket.handler().failed(socket, -messages);
        }
        break;
      }
      delivered += deliver(socket, messages);
      mayHaveMore = messages == capacity && !socket.isClosed();
    }
    if (delivered > 0 && !socket.isClosed()) {
      socket.handler().batchEnd(socket);
    }
    return delivered;
  }

  /// Splits the received messages into datagrams and passes them to the socket's handler. Returns
  /// the number of datagrams delivered.
  private int deliver(ConnectedSocket socket, int messages) {
    // The kernel's drop counter is cumulative, so its value in the last message covers the batch.
    int lost = socket.dropsSinceLastCall(batch.dropped(messages - 1));
    if (lost > 0) {
      counters.dropped(DropReason.RECEIVE_BUFFER_FULL, lost);
    }
    int delivered = 0;
    int undelivered = 0;
    for (int message = 0; message < messages; message++) {
      int length = batch.length(message);
      // A segment size of 0 means that the message is a single datagram.
      int groSegmentBytes = batch.segmentBytes(message);
      int segmentLength = groSegmentBytes == 0 ? length : groSegmentBytes;
      int datagrams = segmentLength == 0 ? 1 : (length + segmentLength - 1) / segmentLength;
      socket.lastGroSegments = datagrams;
      int offset = (int) batch.offset(message);
      for (int i = 0; i < datagrams; i++) {
        if (socket.isClosed()) {
          undelivered++;
        } else {
          deliverOne(
              socket,
              offset + i * segmentLength,
              Math.min(segmentLength, length - i * segmentLength));
          delivered++;
        }
      }
    }
    if (undelivered > 0) {
      counters.dropped(DropReason.RECEIVE_PORT_CLOSED, undelivered);
    }
    return delivered;
  }

  private void deliverOne(ConnectedSocket socket, int offset, int length) {
    counters.received(length);
    socket.countReceived(length);
    socket.handler().received(socket, buffersView.clear().position(offset).limit(offset + length));
  }
}
