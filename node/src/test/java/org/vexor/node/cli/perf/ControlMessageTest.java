package org.vexor.node.cli.perf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.cli.perf.ControlMessage.Kind;

final class ControlMessageTest {
  @Property
  void roundTrips(@ForAll Kind kind, @ForAll long packets, @ForAll long durationNs) {
    var message =
        new ControlMessage(
            kind,
            Math.floorMod(packets, kind.maxPackets + 1),
            Math.floorMod(durationNs, kind.maxDurationNs + 1));
    assertEquals(Optional.of(message), ControlMessage.parse(message.encode()));
  }

  @ParameterizedTest
  @CsvSource({"REQUEST,0,60000000001", "REQUEST,0,-1", "SENT,-1,1", "PROBE,1,0"})
  void rejectsFieldsOutOfRange(Kind kind, long packets, long durationNs) {
    assertEquals(
        Optional.empty(),
        ControlMessage.parse(new ControlMessage(kind, packets, durationNs).encode()));
  }

  @FuzzTest(maxDuration = "10s")
  void acceptsOnlyCanonicalMessages(byte[] bytes) {
    ControlMessage.parse(bytes)
        .ifPresent(message -> assertTrue(Arrays.equals(bytes, message.encode())));
  }
}
