package org.vexor.linux.bpf;

/// The eBPF registers: R0 holds the return value, R1 to R5 are arguments and are clobbered by
/// calls, R6 to R9 are callee-saved, and R10 is the read-only frame pointer.
public enum Register {
  R0(0),
  R1(1),
  R2(2),
  R3(3),
  R4(4),
  R5(5),
  R6(6),
  R7(7),
  R8(8),
  R9(9),
  R10(10);

  private final int number;

  Register(int number) {
    this.number = number;
  }

  int number() {
    return number;
  }
}
