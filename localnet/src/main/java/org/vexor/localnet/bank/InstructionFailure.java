package org.vexor.localnet.bank;

/// An instruction error, which [Bank] converts to an [Outcome].
final class InstructionFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final String json;

  private InstructionFailure(String json, String message) {
    super(message, null, false, false);
    this.json = json;
  }

  /// Creates an error with a variant name from solana-instruction-error.
  static InstructionFailure named(String name, String message) {
    return new InstructionFailure('"' + name + '"', message);
  }

  static InstructionFailure invalidData() {
    return named("InvalidInstructionData", "invalid instruction data");
  }

  static InstructionFailure invalidArgument() {
    return named("InvalidArgument", "invalid program argument");
  }

  /// Creates a program-specific error.
  static InstructionFailure custom(int number) {
    return new InstructionFailure(
        "{\"Custom\":" + number + "}", "custom program error: 0x" + Integer.toHexString(number));
  }

  String json() {
    return json;
  }
}
