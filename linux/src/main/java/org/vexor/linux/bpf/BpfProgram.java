package org.vexor.linux.bpf;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;

/// A loaded and verified XDP program, which runs once an [XdpLink] attaches it. A link keeps its
/// own reference, so it outlives [#close].
public final class BpfProgram implements AutoCloseable {
  private static final int LOG_BYTES = 64 * 1024;
  private static final int LOG_TAIL = 2000;
  private static final int SLOT_BYTES = 8;
  private static final String REMEDY =
      "run as root or with CAP_BPF and CAP_NET_ADMIN (before kernel 5.8: CAP_SYS_ADMIN)";

  /// Far more than the number of consecutive loads that signals could interrupt.
  private static final int LOAD_ATTEMPTS = 20;

  private final FileDescriptor file;

  private BpfProgram(FileDescriptor file) {
    this.file = file;
  }

  /// Loads an XDP program into the kernel.
  ///
  /// @param name shown by bpftool; up to 15 characters
  /// @param instructions the output of [Assembler#assemble()]
  /// @param fragments whether the program accepts multi-buffer frames (jumbo MTU)
  /// @throws KernelException EPERM without the capabilities; a verifier error includes the end of
  ///   its log
  public static BpfProgram loadXdp(String name, byte[] instructions, boolean fragments) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attribute = arena.allocate(Bpf.ATTRIBUTE_BYTES, Long.BYTES);
      MemorySegment code = arena.allocate(instructions.length, Long.BYTES);
      MemorySegment.copy(instructions, 0, code, JAVA_BYTE, 0, instructions.length);
      attribute.set(JAVA_INT, Bpf.Load.PROG_TYPE, Bpf.BPF_PROG_TYPE_XDP);
      attribute.set(JAVA_INT, Bpf.Load.INSN_CNT, instructions.length / SLOT_BYTES);
      attribute.set(JAVA_LONG, Bpf.Load.INSNS, code.address());
      // No GPL-only helper is used, so the project's own licence is accepted.
      attribute.set(JAVA_LONG, Bpf.Load.LICENSE, arena.allocateFrom("Apache-2.0").address());
      attribute.set(JAVA_INT, Bpf.Load.PROG_FLAGS, fragments ? Bpf.BPF_F_XDP_HAS_FRAGS : 0);
      Bpf.putName(attribute, Bpf.Load.PROG_NAME, name);
      attribute.set(JAVA_INT, Bpf.Load.EXPECTED_ATTACH_TYPE, Bpf.BPF_XDP);
      long result = load(attribute);
      String what = "XDP program " + name;
      if (Syscall.isError(result)) {
        int errno = (int) -result;
        String log = verifierLog(arena, attribute);
        throw new KernelException("bpf", errno, "loading " + what + log, remedy(errno, log));
      }
      return new BpfProgram(FileDescriptor.own(result, what));
    }
  }

  /// Returns the fix for a failed load, or an empty string for the general one of `errno`. The
  /// verifier rejects programs with EACCES, among others, whatever the process's capabilities, and
  /// also writes a log for a program that it accepts.
  static String remedy(int errno, String verifierLog) {
    return switch (errno) {
      case Errno.EPERM -> REMEDY;
      case Errno.EACCES, Errno.EINVAL, Errno.E2BIG ->
          verifierLog.isEmpty() ? "" : "run a newer kernel";
      default -> "";
    };
  }

  /// Loads the program, retrying on EAGAIN, which the verifier returns if a signal is pending
  /// (kernel/bpf/verifier.c, do_check). That is common in a JVM.
  private static long load(MemorySegment attribute) {
    long result;
    int attempts = LOAD_ATTEMPTS;
    do {
      result = Bpf.call(Bpf.BPF_PROG_LOAD, attribute);
    } while (result == -Errno.EAGAIN && --attempts > 0);
    return result;
  }

  /// Repeats a failed load with logging enabled, so that successful loads do not pay for the log.
  private static String verifierLog(Arena arena, MemorySegment attribute) {
    MemorySegment log = arena.allocate(LOG_BYTES);
    attribute.set(JAVA_INT, Bpf.Load.LOG_LEVEL, 1);
    attribute.set(JAVA_INT, Bpf.Load.LOG_SIZE, LOG_BYTES);
    attribute.set(JAVA_LONG, Bpf.Load.LOG_BUF, log.address());
    long again = load(attribute);
    if (!Syscall.isError(again)) {
      FileDescriptor.own(again, "XDP program loaded for the verifier log").close();
    }
    String text = log.getString(0).strip();
    return text.isEmpty()
        ? ""
        : " (verifier: " + text.substring(Math.max(0, text.length() - LOG_TAIL)) + ")";
  }

  /// Returns the program's descriptor, which remains owned by this object.
  public FileDescriptor file() {
    return file;
  }

  /// Returns the kernel's information about the program.
  public ProgramInfo info() {
    return ProgramInfo.of(file);
  }

  @Override
  public void close() {
    file.close();
  }
}
