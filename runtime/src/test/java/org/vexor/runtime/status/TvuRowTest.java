package org.vexor.runtime.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.RateSampler;
import org.vexor.packet.report.Rates;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

final class TvuRowTest {
  private final TvuReceiver receiver =
      new TvuReceiver(
          new TvuReceiver.Wiring(
              new MemoryNetwork(1, () -> 0).engine(EngineOptions.DEFAULT),
              PortOptions.bind(Endpoint.parse("10.0.0.2:9004")),
              1,
              SlotLeaders.always(Pubkey.of(new byte[Pubkey.LENGTH])),
              (_, _, _, _, _, _, _) -> true,
              AssemblerOptions.live(BlockChecks.NONE),
              () -> 0,
              new NodeListener() {},
              ShredSink.NONE));

  private EngineStatus now = status(0, Backend.AF_XDP, Attempt.inUse(Backend.AF_XDP));
  private final TvuRow row = new TvuRow(receiver, () -> now, Optional::empty, () -> now.drops());

  @AfterEach
  void close() {
    receiver.onClose();
  }

  private static EngineStatus status(double drops, Backend inUse, Attempt... attempts) {
    var rates = new Rates(1, 10, 8000, 0, 0, drops);
    return new EngineStatus(
        List.of(),
        new BackendReport(inUse, "mode", Instant.EPOCH, List.of(attempts)),
        "6.18",
        new EngineStatus.Totals(0, 0, 0, 0),
        Map.of(),
        Optional.of(rates),
        Optional.of(rates));
  }

  private ComponentStatus currentRow() {
    return row.status().getFirst();
  }

  @Test
  void readyOnTheInitialBackend() {
    assertEquals(State.READY, currentRow().state());
    assertEquals("port 10.0.0.2:9004 on AF_XDP", currentRow().reason());
    assertEquals("10 packets/s, 0.0 Mbit/s, blocks complete 0", currentRow().performance());
  }

  @Test
  void degradedWhileOnAFallbackBackend() {
    now =
        status(
            0,
            Backend.IO_URING,
            new Attempt(Backend.AF_XDP, "interface v0 is down", "ip link set dev v0 up"),
            Attempt.inUse(Backend.IO_URING));
    assertEquals(State.DEGRADED, currentRow().state());
    assertTrue(
        currentRow().reason().endsWith("fell back from AF_XDP: interface v0 is down"),
        currentRow().reason());
    assertEquals("ip link set dev v0 up", currentRow().action());
    now = status(0, Backend.AF_XDP, Attempt.inUse(Backend.AF_XDP));
    assertEquals(State.READY, currentRow().state());
  }

  @Test
  void onlyTheLastMinutesLossesDegradeItHoweverManyPacketsAreRejected() {
    var counters = new TrafficCounters();
    var clockNs = new AtomicLong();
    var sampler = new RateSampler(counters, clockNs::get);
    var sampled = new TvuRow(receiver, () -> now, Optional::empty, sampler::lastMinuteDrops);
    counters.dropped(DropReason.RECEIVE_BUFFER_FULL, 1_000);
    for (int second = 1; second <= 61; second++) {
      counters.dropped(DropReason.RECEIVE_NOT_ALLOWED, 9_000);
      clockNs.addAndGet(1_000_000_000);
      assertTrue(sampler.sample());
      now = status(sampler.lastMinute().orElseThrow().drops(), Backend.AF_XDP);
      ComponentStatus status = sampled.status().getFirst();
      assertEquals(second <= 60 ? State.DEGRADED : State.READY, status.state());
      assertTrue(
          second != 10 || status.reason().contains("100.0 datagrams/s lost"), status.reason());
    }
  }

  @Test
  void degradedWhileDatagramsAreLost() {
    now = status(2.5, Backend.AF_XDP, Attempt.inUse(Backend.AF_XDP));
    assertEquals(State.DEGRADED, currentRow().state());
    assertTrue(currentRow().reason().contains("2.5 datagrams/s lost"), currentRow().reason());
  }
}
