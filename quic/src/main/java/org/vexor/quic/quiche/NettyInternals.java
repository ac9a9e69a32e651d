package org.vexor.quic.quiche;

import io.netty.handler.codec.quic.Quic;
import io.netty.util.Version;
import java.lang.invoke.MethodHandles;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Checks that the Netty on the class path has the private members that this package uses.
/// Thread-safe.
public final class NettyInternals {
  /// The Netty version that the test suite runs against.
  public static final String TESTED_VERSION = "4.2.22.Final";

  private NettyInternals() {}

  /// Returns the version of the Netty on the class path, or `unknown` if Netty was repackaged
  /// without its version files.
  public static String version() {
    // The manifest is faster to read, but in a shaded jar it is the application's.
    if (TESTED_VERSION.equals(Quic.class.getPackage().getImplementationVersion())) {
      return TESTED_VERSION;
    }
    // A shaded jar keeps the version file of only one Netty artifact.
    Map<String, Version> versions = Version.identify(Quic.class.getClassLoader());
    return Optional.ofNullable(versions.get("netty-codec-classes-quic"))
        .or(() -> versions.values().stream().findFirst())
        .map(Version::artifactVersion)
        .orElse("unknown");
  }

  /// Looks up the private Netty members without which QUIC cannot run. Returns a description of the
  /// failure, or empty on success.
  public static Optional<String> linkRequired() {
    return link(QuicheCalls.class, CodecCalls.class);
  }

  /// Looks up the private Netty members that are needed only to bypass Netty's pipeline (direct
  /// packet I/O). Returns a description of the failure, or empty on success.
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

  /// Returns an error message that names the incompatible Netty version, the reason and the fix.
  public static String incompatible(String reason) {
    return "Netty %s is not compatible with Vexor's QUIC: %s. Use io.netty:netty-bom:%s"
        .formatted(version(), reason, TESTED_VERSION);
  }
}
