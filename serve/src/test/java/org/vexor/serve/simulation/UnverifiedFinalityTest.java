package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.VexorNode;
import org.vexor.serve.metrics.ChainPosition;
import org.vexor.serve.metrics.Exposition;
import org.vexor.serve.metrics.NodeMetrics;
import org.vexor.serve.stream.SimulatedStreams;

/// Tests a node whose RPC node cannot supply the validator set.
final class UnverifiedFinalityTest {
  @Test
  void aSkippedCompleteBlockIsRetractedAndNothingIsFinalized(@TempDir Path directory)
      throws Exception {
    ScriptedChain chain = ScriptedChain.irregular(4);
    long deadFork =
        LongStream.range(ScriptedChain.FIRST_SLOT, ScriptedChain.LAST_SLOT)
            .filter(slot -> chain.deadFork(slot).isPresent())
            .findFirst()
            .orElseThrow();
    var faults = new FaultSchedule(List.of());
    var events = new StringBuilder();
    try (var cluster = new SimulatedCluster(chain, faults, new SplittableRandom(1), directory)) {
      cluster.servesValidatorSets = false;
      var streams = new SimulatedStreams(new SimulatedBroker(cluster::nanoTime).connection());
      try (var node = VexorNode.startEmbedded(cluster.join(0, faults).service(streams).build())) {
        var connection =
            new InProcessTransport(streams).events(ScriptedChain.FIRST_SLOT, events::append);
        while (cluster.slot() < deadFork + 8) {
          cluster.step();
          while (node.doWork() > 0) {}
          streams.step(cluster.nanoTime());
          assertEquals(Optional.empty(), connection.poll(false));
        }
        connection.close();
        assertTrue(node.context().finality().metrics().last().isPresent(), "claims must arrive");
        var position = new ChainPosition(node.context());
        assertEquals(Optional.empty(), position.finalizedSlot());
        var metrics = new NodeMetrics(node.context());
        assertEquals(
            List.of(),
            Exposition.of(metrics)
                .lines()
                .filter(line -> line.matches("vexor_(final_slot|finality_lag_slots) .*"))
                .toList());
      }
    }
    int completion = events.indexOf("{\"slot\":%d,\"status\":\"complete\"}".formatted(deadFork));
    int retraction = events.indexOf("taken_back\ndata: {\"slot\":%d,".formatted(deadFork));
    assertTrue(completion >= 0 && retraction > completion, completion + ", " + retraction);
    assertEquals(-1, events.indexOf("\"final\""));
  }
}
