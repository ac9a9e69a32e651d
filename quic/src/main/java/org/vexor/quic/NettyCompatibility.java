package org.vexor.quic;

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
  /// @throws IllegalStateException if QUIC does not work with this Netty version at all
  static synchronized boolean directIo() {
    if (directIo == null) {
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
