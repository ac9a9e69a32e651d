package org.vexor.packet;

import org.apiguardian.api.API;
import org.vexor.linux.KernelException;

/// Thrown when a [PacketPort] or a [PacketEngine] cannot be opened, or an operation on it fails.
/// The message consists of a description of the failure ([#outcome]), followed by a suggested fix
/// ([#remedy]) if there is one.
@API(status = API.Status.STABLE)
public final class PortException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String outcome;
  private final String remedy;

  /// Creates an exception with a cause.
  ///
  /// @param outcome what failed, and why
  /// @param remedy the fix; empty if none is known
  public PortException(String outcome, String remedy, Throwable cause) {
    super(message(outcome, remedy), cause);
    this.outcome = outcome;
    this.remedy = remedy;
  }

  /// Creates an exception without a cause.
  public PortException(String outcome, String remedy) {
    super(message(outcome, remedy));
    this.outcome = outcome;
    this.remedy = remedy;
  }

  /// Creates an exception whose message already contains any fix.
  public PortException(String message, Throwable cause) {
    super(message, cause);
    this.outcome = message;
    this.remedy = "";
  }

  public PortException(String message) {
    super(message);
    this.outcome = message;
    this.remedy = "";
  }

  /// Wraps the failure of a system call, and keeps the fix that `kernelError` suggests.
  ///
  /// @param what the resource that could not be opened, such as `AF_XDP on eth0`
  ///
  /// @hidden
  public static PortException of(String what, KernelException kernelError) {
    return new PortException(
        what + " not opened: " + kernelError.failure(), kernelError.remedy(), kernelError);
  }

  private static String message(String outcome, String remedy) {
    return remedy.isEmpty() ? outcome : outcome + "; fix: " + remedy;
  }

  /// Returns what failed and why, which is the message without [#remedy].
  public String outcome() {
    return outcome;
  }

  /// The fix; empty if it is unknown or already part of the message.
  public String remedy() {
    return remedy;
  }
}
