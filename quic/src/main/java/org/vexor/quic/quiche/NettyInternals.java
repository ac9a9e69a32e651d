package org.vexor.quic.quiche;

import io.netty.handler.codec.quic.Quic;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.Optional;

/// Checks that the Netty on the class path has the private members that this package uses.
/// Thread-safe.
public final class NettyInternals {
  /// The Netty version that the test suite runs against.
  public static final String TESTED_VERSION = "4.2.22.Final";

  private NettyInternals() {}

  /// The version on the class path; `unknown` in a repackaged jar.
  public static String version() {
    return Objects.requireNonNullElse(
        Quic.class.getPackage().getImplementationVersion(), "unknown");
  }

  /// Links the members that have no public alternative, and returns the failure, if any.
  public static Optional<String> linkRequired() {
    return link(QuicheCalls.class, CodecCalls.class);
  }

  /// Links the members that only direct packet I/O needs, and returns the failure, if any.
  public static Optional<String> linkDirectIo() {
    return link(ChannelCalls.class, Sockaddr.class);
  }

  private static Optional<String> link(Class<?>... bindings) {
    try {
      for (Class<?> type : bindings) {
        var _ = MethodHandles.lookup().ensureInitialized(type);
      }
      return Optional.empty();
    } catch (LinkageError | IllegalAccessException e) {
      return Optional.of(Objects.requireNonNullElse(e.getCause(), e).toString());
    }
  }

  /// An error message that names the version, the reason and the fix.
  public static String incompatible(String reason) {
    return "Netty %s is not compatible with Vexor's QUIC: %s. Use io.netty:netty-bom:%s"
        .formatted(version(), reason, TESTED_VERSION);
  }
}
