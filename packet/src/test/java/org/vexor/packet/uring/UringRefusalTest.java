package org.vexor.packet.uring;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.linux.Errno;
import org.vexor.linux.Syscall;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.testkit.Descriptors;

/// When io_uring is blocked, as in many containers, the error names the cause and a fix, and no
/// descriptor leaks.
final class UringRefusalTest {
  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final int SECCOMP_SET_MODE_FILTER = 1;
  private static final int SECCOMP_RET_ALLOW = 0x7fff_0000;
  private static final int SECCOMP_RET_ERRNO = 0x0005_0000;

  /// The errnos are EPERM (1) and ENOSYS (38).
  @ParameterizedTest
  @CsvSource({"1, io_uring_disabled=0", "38, CONFIG_IO_URING"})
  void blockedSetupReportsFixAndLeaksNothing(int errno, String remedy) {
    PortException error = openWithSetupBlocked(errno).orElseThrow();
    assertTrue(error.outcome().contains(Errno.name(errno)), error::outcome);
    assertTrue(error.remedy().contains(remedy), error::remedy);
    Set<String> before = Descriptors.open();
    assertTrue(openWithSetupBlocked(errno).isPresent());
    Descriptors.assertNoneOpenedSince(before);
  }

  private static Optional<PortException> openWithSetupBlocked(int errno) {
    CompletableFuture<Optional<PortException>> result = new CompletableFuture<>();
    Thread.ofPlatform()
        .start(
            () -> {
              try {
                blockSyscall(Syscall.IO_URING_SETUP, errno);
                new UringEngine(EngineOptions.DEFAULT).close();
                result.complete(Optional.empty());
              } catch (PortException e) {
                result.complete(Optional.of(e));
              } catch (RuntimeException e) {
                result.completeExceptionally(e);
              }
            });
    return result.join();
  }

  /// Makes a system call fail with `errno`, by installing a seccomp filter on the calling thread
  /// only. Each instruction (`struct sock_filter`) is written as two ints: a u16 opcode with two u8
  /// jump offsets, then a u32 operand. The program (`struct sock_fprog`) is a u16 length and a
  /// pointer.
  private static void blockSyscall(Syscall call, int errno) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment code =
          arena.allocateFrom(
              JAVA_INT,
              0x20, // load the system call number
              0,
              0x15 | 1 << 24, // unless it equals call.number(), skip the next instruction
              call.number(),
              0x06, // return: fail the call with errno
              SECCOMP_RET_ERRNO | errno,
              0x06, // return: allow the call
              SECCOMP_RET_ALLOW);
      MemorySegment program = arena.allocate(16, 8);
      program.set(JAVA_INT, 0, 4);
      program.set(JAVA_LONG, 8, code.address());
      long _ = Syscall.PRCTL.check(Syscall.PRCTL.call(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "prctl");
      long _ =
          Syscall.SECCOMP.check(
              Syscall.SECCOMP.call(SECCOMP_SET_MODE_FILTER, 0, program.address()), "seccomp");
    }
  }
}
