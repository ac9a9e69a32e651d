package org.vexor.node.cli.doctor;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.vexor.linux.Syscall;
import org.vexor.node.Main;

/// A launcher that runs `vexor` under a seccomp filter that denies system calls, as containers do.
/// It needs its own process, since a filter cannot be removed.
///
/// The first argument is a comma-separated list of rules, and the others are passed to `vexor`. The
/// rule `CALL=ERRNO` makes a system call fail with that error number, and `CALL=kill` makes it kill
/// the process. `CALL` is the name of a [Syscall] constant, such as `BPF`.
final class SeccompLauncher {
  private static final int SECCOMP_SET_MODE_FILTER = 1;
  private static final int SECCOMP_FILTER_FLAG_TSYNC = 1;
  private static final int SECCOMP_RET_ALLOW = 0x7fff_0000;
  private static final int SECCOMP_RET_KILL_PROCESS = 0x8000_0000;
  private static final int SECCOMP_RET_ERRNO = 0x0005_0000;

  // The size of struct sock_filter: u16 code, u8 jt, u8 jf, u32 k.
  private static final int INSTRUCTION_BYTES = 8;
  // Classic BPF opcodes.
  private static final int LOAD_WORD = 0x20;
  private static final int JUMP_IF_EQUAL = 0x15;
  private static final int RETURN = 0x06;

  private SeccompLauncher() {}

  public static void main(String[] arguments) {
    install(arguments[0].split(",", -1));
    Main.main(Arrays.copyOfRange(arguments, 1, arguments.length));
  }

  private static void install(String[] rules) {
    try (Arena arena = Arena.ofConfined()) {
      // The program has one load, then a comparison and a return for each rule, then a final
      // return.
      int instructionCount = 2 + 2 * rules.length;
      MemorySegment filter = arena.allocate((long) instructionCount * INSTRUCTION_BYTES, 4);
      // Load the system call number, which is at offset 0 of struct seccomp_data.
      putInstruction(filter, 0, LOAD_WORD, 0, 0);
      for (int i = 0; i < rules.length; i++) {
        String[] callAndAction = rules[i].split("=", -1);
        putInstruction(
            filter, 1 + 2 * i, JUMP_IF_EQUAL, 1, Syscall.valueOf(callAndAction[0]).number());
        int action =
            callAndAction[1].equals("kill")
                ? SECCOMP_RET_KILL_PROCESS
                : SECCOMP_RET_ERRNO | Integer.parseInt(callAndAction[1]);
        putInstruction(filter, 2 + 2 * i, RETURN, 0, action);
      }
      putInstruction(filter, instructionCount - 1, RETURN, 0, SECCOMP_RET_ALLOW);
      // struct sock_fprog: the u16 instruction count, then a pointer to the instructions.
      MemorySegment program = arena.allocate(16, 8);
      program.set(JAVA_SHORT, 0, (short) instructionCount);
      program.set(JAVA_LONG, 8, filter.address());
      Syscall.SECCOMP.check(
          Syscall.SECCOMP.call(
              SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, program.address()),
          "seccomp filter");
    }
  }

  /// Writes one classic BPF instruction at `index`.
  ///
  /// @param skipIfFalse the number of instructions to skip when a comparison fails (`jf`)
  /// @param operand the constant operand (`k`)
  private static void putInstruction(
      MemorySegment filter, int index, int opcode, int skipIfFalse, int operand) {
    long offset = (long) index * INSTRUCTION_BYTES;
    filter.set(JAVA_SHORT, offset, (short) opcode);
    filter.set(JAVA_BYTE, offset + 3, (byte) skipIfFalse);
    filter.set(JAVA_INT, offset + 4, operand);
  }
}
