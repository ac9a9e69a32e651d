package org.vexor.linux.uring;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SendBatch;
import org.vexor.linux.socket.SocketAddress;
import org.vexor.linux.socket.UdpSocket;

/// Tests whether io_uring can receive UDP on this host. It does a real receive, because the
/// kernel's opcode probe does not reveal multishot support.
public sealed interface UringProbe {
  /// Multishot receive works.
  ///
  /// @param mode see [IoUring#mode]
  record Supported(String mode) implements UringProbe {}

  /// io_uring or multishot receive is unavailable.
  ///
  /// @param remedy the fix for an operator, or empty if none is known
  record Unsupported(String reason, String remedy) implements UringProbe {}

  /// The test itself could not be run.
  record Unknown(String reason) implements UringProbe {}

  /// Sends a datagram to itself over loopback. Takes well under a millisecond, or one second if the
  /// datagram is lost.
  static UringProbe run() {
    try (UdpSocket socket = UdpSocket.open(AddressFamily.INET)) {
      socket.bind(0, SocketAddress.MAPPED_PREFIX | 0x7f000001, 0);
      return receive(socket);
    } catch (KernelException e) {
      return new Unknown("no UDP socket on the loopback interface: " + e.getMessage());
    }
  }

  private static UringProbe receive(UdpSocket socket) {
    long second = 1_000_000_000L;
    int bytes = MultishotReceive.PAYLOAD + 8;
    try (Arena arena = Arena.ofConfined();
        IoUring ring = IoUring.open(4, 8);
        BufferRing buffers = new BufferRing(ring, 2, 0)) {
      MemorySegment memory = arena.allocate(2L * bytes, 8);
      buffers.add(memory.address(), bytes, 0);
      buffers.add(memory.address() + bytes, bytes, 1);
      buffers.publish();
      ring.enable();
      boolean armed = new MultishotReceive(arena).arm(ring, socket.number(), buffers, 1);
      int entered = ring.enter();
      if (!armed || entered != 1) {
        return unsupported("io_uring_enter returned " + describe(entered));
      }
      var batch = new SendBatch(arena, 1, AddressFamily.INET);
      boolean addressed = batch.set(0, memory, 0, 8, 0, socket.localLow(), socket.localPort());
      int sent = batch.send(socket.number(), 0, 1);
      if (!addressed || sent != 1) {
        return new Unknown("sending over the loopback interface returned " + describe(sent));
      }
      int enterResult = ring.enter(1, second);
      UringProbe found = evaluate(ring, enterResult);
      int _ = ring.cancel(1);
      return found;
    } catch (KernelException e) {
      return new Unsupported(e.failure(), e.remedy());
    }
  }

  private static UringProbe evaluate(IoUring ring, int enterResult) {
    if (ring.available() == 0) {
      return new Unknown(
          "no completion within 1 s; io_uring_enter returned " + describe(enterResult));
    }
    int result = ring.result(0);
    if (result != MultishotReceive.PAYLOAD + 8) {
      return unsupported("multishot recvmsg returned " + describe(result));
    }
    return (ring.flags(0) & IoUring.CQE_F_MORE) == 0
        ? unsupported("multishot recvmsg stopped after one datagram")
        : new Supported(ring.mode());
  }

  private static UringProbe unsupported(String reason) {
    return new Unsupported(reason, "run Linux 6.0 or newer");
  }

  private static String describe(int result) {
    return result < 0 ? Errno.name(-result) : Integer.toString(result);
  }
}
