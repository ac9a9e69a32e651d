package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.RateSampler;
import org.vexor.runtime.NodeListener;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.tvu.TvuReceiver;

final class TrafficJsonTest {
  @Test
  void aNodesTotalsIncludeThePortsBesidesTheTvu() {
    try (PacketEngine engine = new MemoryNetwork(1).engine(EngineOptions.DEFAULT)) {
      var receiver =
          new TvuReceiver(
              new TvuReceiver.Wiring(
                  engine,
                  PortOptions.bind(Endpoint.parse("10.0.0.2:9004")),
                  1,
                  (_, _) -> false,
                  (_, _, _, _, _, _, _) -> true,
                  AssemblerOptions.live(BlockChecks.NONE),
                  () -> 0,
                  new NodeListener() {},
                  ShredSink.NONE));
      engine.counters().received(10, 12_000);
      var repair = new TrafficCounters();
      repair.sent(95, 15_200);
      repair.received(3, 3_600);
      repair.dropped(DropReason.RECEIVE_BUFFER_FULL, 4);
      JsonNode json =
          TrafficJson.of(
              EngineStatus.of(engine, new RateSampler(engine.counters(), () -> 0)),
              receiver,
              Map.of("repair", repair));
      assertEquals(4, json.at("/drops/repair: receive_buffer_full").asLong());
      assertEquals(95, json.get("out").asLong());
      assertEquals(10, json.get("in").asLong());
      assertEquals(13, json.get("allIn").asLong());
      assertEquals("[[\"TVU\",10,0],[\"repair\",3,95]]", json.get("ports").toString());
    }
  }
}
