package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.quic.quiche.NettyInternals;

/// Tests the start-up check of the Netty version, and the fallback from direct packet I/O to
/// Netty's pipeline.
final class NettyCompatibilityTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSelfTestPasses(boolean directIo) {
    assertEquals(Optional.empty(), SelfTest.run(directIo));
  }

  @Test
  void bundledNettySupportsDirectIo() {
    assertTrue(NettyCompatibility.directIo());
  }

  @Test
  @DisabledIfSystemProperty(named = "netty.version", matches = ".+")
  void testedVersionMatchesTheBuildVersion() {
    assertEquals(NettyInternals.TESTED_VERSION, NettyInternals.version());
  }

  @Test
  void brokenDirectIoFallsBackToThePipeline() {
    assertFalse(
        NettyCompatibility.select(direct -> direct ? Optional.of("broken") : Optional.empty()));
  }

  @Test
  void incompatibleNettyErrorNamesTheVersionToUse() {
    var failure =
        assertThrows(
            IllegalStateException.class,
            () -> NettyCompatibility.select(_ -> Optional.of("no such field")));
    assertTrue(failure.toString().contains("no such field. Use io.netty:netty-bom"));
  }
}
