package org.vexor.linux;

import java.util.Locale;

/// The system calls that Vexor uses, with their numbers on x86_64 (asm/unistd_64.h) and aarch64
/// (asm-generic/unistd.h).
///
/// The `call` methods take `long` arguments and return the result or `-errno`, as the kernel does,
/// so that polling needs no exceptions. Use [#check] for calls that should not fail. Pass pointers
/// as [java.lang.foreign.MemorySegment#address()], and keep the segment's arena open during the
/// call.
///
/// Thread-safe. Allocates only on a thread's first call.
public enum Syscall {
  READ(0, 63),
  WRITE(1, 64),
  CLOSE(3, 57),
  IOCTL(16, 29),
  MMAP(9, 222),
  MUNMAP(11, 215),
  MPROTECT(10, 226),
  MADVISE(28, 233),
  MINCORE(27, 232),
  MLOCK(149, 228),
  SOCKET(41, 198),
  SOCKETPAIR(53, 199),
  BIND(49, 200),
  LISTEN(50, 201),
  CONNECT(42, 203),
  ACCEPT4(288, 242),
  GETSOCKNAME(51, 204),
  GETPEERNAME(52, 205),
  SETSOCKOPT(54, 208),
  GETSOCKOPT(55, 209),
  SHUTDOWN(48, 210),
  SENDTO(44, 206),
  RECVFROM(45, 207),
  SENDMSG(46, 211),
  RECVMSG(47, 212),
  SENDMMSG(307, 269),
  RECVMMSG(299, 243),
  EVENTFD2(290, 19),
  PPOLL(271, 73),
  EPOLL_CREATE1(291, 20),
  EPOLL_CTL(233, 21),
  EPOLL_PWAIT(281, 22),
  PRLIMIT64(302, 261),
  SCHED_SETAFFINITY(203, 122),
  SCHED_GETAFFINITY(204, 123),
  SCHED_SETATTR(314, 274),
  SCHED_GETATTR(315, 275),
  GETCPU(309, 168),
  GETTID(186, 178),
  GETPID(39, 172),
  GETEUID(107, 175),
  UNSHARE(272, 97),
  OPENAT(257, 56),
  FCNTL(72, 25),
  DUP3(292, 24),
  PRCTL(157, 167),
  CAPGET(125, 90),
  CAPSET(126, 91),
  SECCOMP(317, 277),
  BPF(321, 280),
  IO_URING_SETUP(425, 425),
  IO_URING_ENTER(426, 426),
  IO_URING_REGISTER(427, 427),
  MEMFD_CREATE(319, 279),
  UNAME(63, 160),
  GETXATTR(191, 8),
  EXECVE(59, 221);

  private final int x86;
  private final int arm;
  private final int number;

  Syscall(int x86, int arm) {
    this.x86 = x86;
    this.arm = arm;
    this.number =
        switch (Arch.current()) {
          case X86_64 -> x86;
          case AARCH64 -> arm;
        };
  }

  /// Returns the number of this call on the current architecture.
  public int number() {
    return number;
  }

  /// Returns the number of this call on `arch`.
  public int number(Arch arch) {
    return switch (arch) {
      case X86_64 -> x86;
      case AARCH64 -> arm;
    };
  }

  /// Returns the name of this call as in the manual pages.
  public String kernelName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Invokes the call and returns its result or `-errno`.
  public long call() {
    return Native.syscall(number, 0, 0, 0, 0, 0, 0);
  }

  /// Invokes the call and returns its result or `-errno`.
  public long call(long a) {
    return Native.syscall(number, a, 0, 0, 0, 0, 0);
  }

  /// Invokes the call and returns its result or `-errno`.
  public long call(long a, long b) {
    return Native.syscall(number, a, b, 0, 0, 0, 0);
  }

  /// Invokes the call and returns its result or `-errno`.
  public long call(long a, long b, long c) {
    return Native.syscall(number, a, b, c, 0, 0, 0);
  }

  /// Invokes the call and returns its result or `-errno`.
  public long call(long a, long b, long c, long d) {
    return Native.syscall(number, a, b, c, d, 0, 0);
  }

  /// Invokes the call and returns its result or `-errno`.
  public long call(long a, long b, long c, long d, long e) {
    return Native.syscall(number, a, b, c, d, e, 0);
  }

  /// Invokes the call and returns its result or `-errno`.
  public long call(long a, long b, long c, long d, long e, long f) {
    return Native.syscall(number, a, b, c, d, e, f);
  }

  /// Returns `result` unless it is an error.
  ///
  /// @param result the return value of a `call` method
  /// @param operation what was being attempted, such as "UDP socket on port 8001"
  /// @throws KernelException if `result` is `-errno`, with the usual fix for that error
  public long check(long result, String operation) {
    return check(result, operation, "");
  }

  /// Returns `result` unless it is an error.
  ///
  /// @param remedy the fix for an operator, or empty to use [Errno#generalRemedy]
  /// @throws KernelException if `result` is `-errno`
  public long check(long result, String operation, String remedy) {
    if (isError(result)) {
      throw new KernelException(kernelName(), (int) -result, operation, remedy);
    }
    return result;
  }

  /// Returns whether `result` is `-errno`. The kernel reserves -4095..-1 for errors (MAX_ERRNO),
  /// even in calls that return addresses.
  public static boolean isError(long result) {
    return result < 0 && result >= -4095;
  }
}
