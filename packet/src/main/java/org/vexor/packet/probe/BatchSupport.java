package org.vexor.packet.probe;

import java.lang.foreign.Arena;
import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.ReceiveBatch;
import org.vexor.linux.socket.SendBatch;
import org.vexor.linux.socket.UdpSocket;

/// Tests whether this process can use recvmmsg and sendmmsg. Every supported kernel has them, but a
/// seccomp profile may block them.
public final class BatchSupport {
  private static final int MESSAGE_BYTES = 64;

  private final Privileges privileges;
  private final ErrorClassifier classifier;

  public BatchSupport(Privileges privileges, CapabilityRemedy remedy) {
    this.privileges = privileges;
    classifier = new ErrorClassifier(privileges, remedy);
  }

  /// Tests whether recvmmsg and sendmmsg work, by calling both on an unbound socket without
  /// transferring data.
  public Probe move() {
    Optional<Probe.Unsupported> fatal =
        FatalSyscalls.of(privileges).firstFatal(privileges, Syscall.RECVMMSG, Syscall.SENDMMSG);
    if (fatal.isPresent()) {
      return fatal.get();
    }
    try (UdpSocket socket = UdpSocket.open(AddressFamily.INET);
        Arena arena = Arena.ofConfined()) {
      // Both calls return a number of messages, or a negated errno. The first asks for one message,
      // and the second sends none.
      int received = new ReceiveBatch(arena, 1, MESSAGE_BYTES).receive(socket.number(), 1);
      if (received < 0 && received != -Errno.EAGAIN) {
        return classifier.classify(failure("recvmmsg", -received));
      }
      int sent = new SendBatch(arena, 1, AddressFamily.INET).send(socket.number(), 0, 0);
      return sent < 0
          ? classifier.classify(failure("sendmmsg", -sent))
          : new Probe.Supported("recvmmsg/sendmmsg");
    } catch (KernelException e) {
      return classifier.classify(e);
    }
  }

  private static KernelException failure(String call, int errno) {
    return new KernelException(call, errno, "batched UDP I/O", "");
  }
}
