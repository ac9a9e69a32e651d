package org.vexor.packet.probe;

import java.util.Arrays;
import java.util.List;
import org.vexor.linux.Syscall;
import org.vexor.linux.process.ResourceLimit;

/// The child process that [FatalSyscalls] starts to find the system calls for which a seccomp
/// filter kills the caller. It prints the name of each call before making it, so if it is killed,
/// its last line names the fatal call.
final class SyscallProbeProcess {
  /// The last line that this process prints if it survives all calls.
  static final String ALIVE = "alive";

  /// The calls to test. They are made with an invalid first argument (-1), so they have no effect.
  static final List<Syscall> CALLS =
      List.of(
          Syscall.BPF,
          Syscall.IO_URING_SETUP,
          Syscall.IO_URING_ENTER,
          Syscall.IO_URING_REGISTER,
          Syscall.RECVMMSG,
          Syscall.SENDMMSG);

  private SyscallProbeProcess() {}

  /// Makes the given calls in order.
  ///
  /// @param names names of [Syscall] constants
  public static void main(String[] names) {
    // Disable core dumps, because SIGSYS would otherwise write one.
    new ResourceLimit(0, 0).set(ResourceLimit.Resource.RLIMIT_CORE);
    for (Syscall call : Arrays.stream(names).map(Syscall::valueOf).toList()) {
      print(call.name());
      long _ = call.call(-1, 0, 0, 0, 0);
    }
    print(ALIVE);
  }

  private static void print(String line) {
    System.out.println(line);
    System.out.flush();
  }
}
