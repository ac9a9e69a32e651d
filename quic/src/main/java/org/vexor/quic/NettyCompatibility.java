package org.vexor.quic;

import io.netty.handler.codec.quic.Quic;
import io.netty.util.internal.PlatformDependent;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.vexor.quic.quiche.NettyInternals;

/// Checks once per process that QUIC works with the Netty version on the class path, and decides
/// whether direct packet I/O can be used. Direct packet I/O bypasses Netty's pipeline, and depends
/// on more of Netty's private members. Thread-safe.
final class NettyCompatibility {
  private static final System.Logger LOG = System.getLogger(NettyCompatibility.class.getName());

  private static @Nullable Boolean directIo;

  private NettyCompatibility() {}

  /// Returns whether direct packet I/O can be used. The first call runs the checks.
  ///
  /// @throws IllegalStateException if QUIC does not work at all
  static synchronized boolean directIo() {
    if (directIo == null) {
      requireNativeLibrary();
      requireOpenPackage();
      boolean isTestedVersion = NettyInternals.version().equals(NettyInternals.TESTED_VERSION);
      if (!isTestedVersion) {
        LOG.log(
            System.Logger.Level.WARNING,
            "Netty {0} is untested with Vexor (tested: {1}); running a QUIC self-test. Versions before 4.2.22 can hang when a connection closes.",
            NettyInternals.version(),
            NettyInternals.TESTED_VERSION);
      }
      directIo =
          select(
              direct ->
                  NettyInternals.linkRequired()
                      .or(() -> direct ? NettyInternals.linkDirectIo() : Optional.empty())
                      .or(() -> isTestedVersion ? Optional.empty() : SelfTest.run(direct)));
    }
    return directIo;
  }

  private static void requireNativeLibrary() {
    if (!Quic.isAvailable()) {
      throw new IllegalStateException(
          ("cannot load QUIC's native library: %s. It needs io.netty:netty-codec-native-quic with the classifier %s-%s,"
                  + " glibc, and a java.io.tmpdir that is writable and not mounted noexec")
              .formatted(
                  Quic.unavailabilityCause(),
                  PlatformDependent.normalizedOs(),
                  PlatformDependent.normalizedArch()),
          Quic.unavailabilityCause());
    }
  }

  private static void requireOpenPackage() {
    Module netty = Quic.class.getModule();
    Module vexor = NettyCompatibility.class.getModule();
    String name = Quic.class.getPackageName();
    if (!netty.isOpen(name, vexor)) {
      throw new IllegalStateException(
          "QUIC cannot access Netty on the module path; start Java with --add-opens %s/%s=%s"
              .formatted(netty.getName(), name, vexor.isNamed() ? vexor.getName() : "ALL-UNNAMED"));
    }
  }

  /// Returns true if `check` passes with direct packet I/O, or false if it passes only without it.
  ///
  /// @param check takes whether to use direct packet I/O, and returns a failure message, or empty
  ///   on success
  /// @throws IllegalStateException if the check fails in both modes
  static boolean select(Function<Boolean, Optional<String>> check) {
    Optional<String> directFailure = check.apply(true);
    if (directFailure.isEmpty()) {
      return true;
    }
    Optional<String> fallbackFailure = check.apply(false);
    if (fallbackFailure.isPresent()) {
      throw new IllegalStateException(NettyInternals.incompatible(fallbackFailure.get()));
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "direct QUIC packet I/O does not work with Netty {0} ({1}); falling back to the slower Netty pipeline. Use Netty {2}.",
        NettyInternals.version(),
        directFailure.get(),
        NettyInternals.TESTED_VERSION);
    return false;
  }
}
