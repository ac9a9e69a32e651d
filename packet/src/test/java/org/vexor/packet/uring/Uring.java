package org.vexor.packet.uring;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.vexor.linux.uring.UringProbe;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;

/// Creates io_uring engines for the contract tests, or skips the test if io_uring is unavailable.
final class Uring {
  private Uring() {}

  static PacketEngine engine(EngineOptions options) {
    UringProbe probe = UringProbe.run();
    assumeTrue(probe instanceof UringProbe.Supported, probe::toString);
    return new UringEngine(options);
  }
}
