package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.serve.simulation.SimulatedBroker;
import org.vexor.turbine.store.ChainEntry;

/// Tests the parser of message IDs and headers, which any publisher of the stream can choose.
final class StreamContentsTest {
  static Stream<byte[]> seeds() {
    return Stream.of(
            "7:32:0badc0de\n",
            "{\"slot\":7,\"status\":\"final\"}\n9",
            "{\"slot\":0,\"status\":\"complete\"}\n-1",
            "{\"slot\":7,\"status\":\"gap\",\"first_slot\":9}\n99999999999999999999")
        .map(seed -> seed.getBytes(StandardCharsets.US_ASCII));
  }

  @MethodSource("seeds")
  @FuzzTest
  void anyMessageIsRecordedOrIgnored(byte[] bytes) {
    if (bytes == null) {
      return;
    }
    List<String> lines = List.of(new String(bytes, StandardCharsets.ISO_8859_1).split("\n", -1));
    var contents = new StreamContents();
    contents.add(
        new Broker.Envelope(
            1,
            Map.of(
                Broker.MESSAGE_ID, lines.getFirst(),
                NatsWriter.PARENT_HEADER, lines.getLast(),
                NatsWriter.POSITION_HEADER, lines.getLast())));
    assertTrue(contents.position(Long.MAX_VALUE) >= -1);
  }

  @Property(tries = 100)
  void aPublishedGapIsReadBack(
      @ForAll @LongRange(max = 1L << 50) long firstSlot,
      @ForAll @LongRange(max = 1L << 50) long length)
      throws Exception {
    Broker broker = new SimulatedBroker(() -> 0).connection();
    broker.connect();
    var gap = new ChainEntry.Gap(firstSlot, firstSlot + length, ChainEntry.Reason.UNAVAILABLE);
    new NatsWriter(broker, "vexor", new StreamFollower(broker, "vexor"), () -> -1)
        .publishGap(firstSlot, gap.lastSlot(), gap.reason().label(), true);
    var follower = new StreamFollower(broker, "vexor");
    follower.open(-1);
    assertEquals(firstSlot, follower.contents.firstGapSlot());
    assertEquals(List.of(), follower.contents.unsettled(firstSlot, gap.lastSlot()));
    assertEquals(gap.lastSlot(), follower.contents.position(Long.MAX_VALUE));
  }
}
