package org.vexor.turbine.tvu;

/// How a receiver's stages are assigned to threads. The terms are Aeron's.
public enum ThreadingMode {
  /// All stages run on one thread.
  SHARED,
  /// One thread receives and filters, and another verifies and assembles. A burst then waits in the
  /// engine's many frames instead of the kernel's buffer.
  DEDICATED
}
