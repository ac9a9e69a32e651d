package org.vexor.linux.uring;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.socket.ControlMessages;
import org.vexor.linux.socket.PacketInfo;
import org.vexor.linux.socket.SocketAddress;

/// A multishot recvmsg(2), which is armed once and completes for each datagram with a provided
/// buffer (Linux 6.0). Each buffer has this fixed layout:
///
/// ```
/// | io_uring_recvmsg_out 16 | name 32 | control 96 | payload |
/// ```
///
/// A completion without [IoUring#CQE_F_MORE] ends the request, which must then be rearmed; after
/// `-ENOBUFS`, add buffers first. Datagrams stay queued in the socket meanwhile. An empty datagram
/// also ends the request, but is delivered.
public final class MultishotReceive {
  private static final int OUT_BYTES = 16;
  private static final int OUT_CONTROL_LENGTH = 4;
  private static final int OUT_FLAGS = 12;
  private static final int NAME_BYTES = 32;

  /// Space for SO_TIMESTAMPNS (32), SO_RXQ_OVFL (24) and the packet info of either family (32 or
  /// 40).
  private static final int CONTROL_BYTES = 96;

  /// The offset of the payload in a buffer. The kernel writes metadata before it.
  public static final int PAYLOAD = OUT_BYTES + NAME_BYTES + CONTROL_BYTES;

  private static final int CONTROL = OUT_BYTES + NAME_BYTES;
  private static final int MSGHDR_BYTES = 56;
  private static final int MSGHDR_NAME_LENGTH = 8;
  private static final int MSGHDR_CONTROL_LENGTH = 40;
  private static final int MSG_TRUNC = 0x20;

  private final MemorySegment template;

  /// @param arena must stay open while a request is armed
  public MultishotReceive(Arena arena) {
    template = arena.allocate(MSGHDR_BYTES, 8);
    template.set(JAVA_INT, MSGHDR_NAME_LENGTH, NAME_BYTES);
    template.set(JAVA_LONG, MSGHDR_CONTROL_LENGTH, CONTROL_BYTES);
  }

  /// Queues the request. Publish buffers first: without any, it fails immediately with `-ENOBUFS`,
  /// even if no datagram is waiting.
  ///
  /// @return false if the submission queue is full
  public boolean arm(IoUring ring, int socket, BufferRing buffers, long userData) {
    return ring.receiveMessages(socket, template.address(), buffers.group(), 0, userData);
  }

  /// Returns the payload length, or -1 if the result is shorter than the metadata.
  ///
  /// @param result the completion's result
  public static int length(int result) {
    return result < PAYLOAD ? -1 : result - PAYLOAD;
  }

  /// Returns whether the datagram was longer than its buffer.
  public static boolean truncated(MemorySegment memory, long buffer) {
    return (memory.get(JAVA_INT_UNALIGNED, buffer + OUT_FLAGS) & MSG_TRUNC) != 0;
  }

  /// Upper half of the source address.
  public static long sourceHigh(MemorySegment memory, long buffer) {
    return SocketAddress.high(memory, buffer + OUT_BYTES);
  }

  /// Lower half of the source address.
  public static long sourceLow(MemorySegment memory, long buffer) {
    return SocketAddress.low(memory, buffer + OUT_BYTES);
  }

  /// Source port.
  public static int sourcePort(MemorySegment memory, long buffer) {
    return SocketAddress.port(memory, buffer + OUT_BYTES);
  }

  /// Parses the datagram's destination address into `info`.
  ///
  /// @return false if the message has no packet info
  public static boolean readTarget(MemorySegment memory, long buffer, PacketInfo info) {
    return info.read(memory, buffer + CONTROL, controlBytes(memory, buffer));
  }

  /// The socket's count of dropped datagrams (SO_RXQ_OVFL), or -1 when the message does not carry
  /// it.
  public static long dropped(MemorySegment memory, long buffer) {
    return ControlMessages.dropped(memory, buffer + CONTROL, controlBytes(memory, buffer));
  }

  /// The datagram's [receive time][ControlMessages#timestampNs].
  public static long timestampNs(MemorySegment memory, long buffer) {
    return ControlMessages.timestampNs(memory, buffer + CONTROL, controlBytes(memory, buffer));
  }

  private static int controlBytes(MemorySegment memory, long buffer) {
    return Math.clamp(
        memory.get(JAVA_INT_UNALIGNED, buffer + OUT_CONTROL_LENGTH), 0, CONTROL_BYTES);
  }
}
