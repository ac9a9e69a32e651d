package org.vexor.quic.quiche;

/// Looks up Netty's package-private classes, and converts the failures of reflective calls.
final class Bindings {
  private static final String PACKAGE = "io.netty.handler.codec.quic.";

  private Bindings() {}

  /// Loads the class with this simple name from Netty's QUIC package.
  static Class<?> type(String name) throws ClassNotFoundException {
    return Class.forName(PACKAGE + name);
  }

  /// Returns the error to throw if the Netty on the class path lacks a required class or member.
  static LinkageError missing(ReflectiveOperationException cause) {
    return new LinkageError(
        NettyInternals.incompatible("missing member " + cause.getMessage()), cause);
  }

  /// Rethrows `cause` if it is unchecked, and otherwise returns an error for the caller to throw. A
  /// checked exception is unexpected, because the Netty methods that are called reflectively
  /// declare none.
  static AssertionError unexpected(Throwable cause) {
    if (cause instanceof RuntimeException e) {
      throw e;
    }
    if (cause instanceof Error e) {
      throw e;
    }
    return new AssertionError(cause);
  }
}
