package org.vexor.quic.quiche;

/// Looks up Netty's package-private classes, and converts the failures of reflective calls.
final class Bindings {
  private static final String PACKAGE = "io.netty.handler.codec.quic.";

  private Bindings() {}

  static Class<?> type(String name) throws ClassNotFoundException {
    return Class.forName(PACKAGE + name);
  }

  static LinkageError missing(ReflectiveOperationException cause) {
    return new LinkageError(
        NettyInternals.incompatible("missing member " + cause.getMessage()), cause);
  }

  /// Rethrows an unchecked exception. The bound methods declare no checked ones.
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
