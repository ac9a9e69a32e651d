package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocksMeta;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.serve.simulation.FaultSchedule.Fault;
import org.vexor.serve.simulation.FaultSchedule.Kind;
import org.vexor.serve.stream.SimulatedStreams;
import org.vexor.serve.stream.nats.Broker;

/// One seeded run of a node on a Tower cluster, with a live consumer of each output. Every block of
/// the chain must arrive or be in a gap, and only a block that no peer serves may cause a gap.
final class TowerSimulation {
  private static final ChainLimits LIMITS = new ChainLimits(true, 1_000, Duration.ofSeconds(7));
  private static final Pattern GAP = Pattern.compile("gap in slots (\\d+) to (\\d+)");
  private static final JsonMapper JSON = new JsonMapper();

  /// The faults begin at this slot, when the node has started and found its repair peers.
  private static final long FIRST_FAULT_SLOT = ScriptedChain.FIRST_SLOT + 14;

  private final ScriptedChain chain;
  private final FaultSchedule faults;
  private final String description;

  private TowerSimulation(long seed, SplittableRandom random) {
    chain = ScriptedChain.tower(random.nextInt(8));
    List<Fault> all = new ArrayList<>();
    for (int i = seed % 4 == 0 ? 0 : random.nextInt(1, 4); i > 0; i--) {
      all.add(fault(Kind.WITHHELD, 3, random));
    }
    for (Kind kind :
        List.of(Kind.LOSS, Kind.TURBINE_OUTAGE, Kind.PARTITION, Kind.PREMATURE_BLOCK)) {
      if (random.nextInt(3) == 0) {
        all.add(fault(kind, kind == Kind.PREMATURE_BLOCK ? 1 : 24, random));
      }
    }
    faults = new FaultSchedule(all);
    description = "seed " + seed + " " + all;
  }

  private static Fault fault(Kind kind, int maxSlots, SplittableRandom random) {
    long firstSlot = FIRST_FAULT_SLOT + random.nextInt(50 - maxSlots);
    return new Fault(kind, firstSlot, firstSlot + random.nextInt(maxSlots));
  }

  /// Runs the faults that a seed generates. No block is lost in one of four seeds.
  static void run(long seed, Path directory) throws Exception {
    var random = new SplittableRandom(seed);
    new TowerSimulation(seed, random).run(random, directory);
  }

  private void run(SplittableRandom random, Path directory) throws Exception {
    var grpc = new Received("gRPC");
    var sse = new Received("SSE");
    var nats = new Received("NATS");
    try (var cluster =
        new SimulatedCluster(chain, faults, random.split(), directory.resolve("cluster"))) {
      cluster.sleep(SimulatedCluster.SLOT_TIME.multipliedBy(random.nextInt(4)));
      var broker = new SimulatedBroker(cluster::nanoTime);
      var streams = new SimulatedStreams(broker.connection());
      NodeConfig.Builder config = cluster.join(0, faults).repair(LIMITS).service(streams);
      if (random.nextBoolean()) {
        config.ledger(directory.resolve("ledger")).ledgerBytes(Scenario.SEGMENTED_LEDGER);
      }
      try (var node = VexorNode.startEmbedded(config.build())) {
        var transport = new InProcessTransport(streams);
        var request =
            SubscribeRequest.newBuilder()
                .putBlocksMeta("b", SubscribeRequestFilterBlocksMeta.getDefaultInstance());
        var withoutSlots = transport.call(GeyserGrpc.getSubscribeMethod(), _ -> {});
        withoutSlots.send(request.build());
        var withSlots = transport.call(GeyserGrpc.getSubscribeMethod(), grpc::onUpdate);
        withSlots.send(
            request.putSlots("s", SubscribeRequestFilterSlots.getDefaultInstance()).build());
        var events = transport.events(cluster.slot(), sse::onEvent);
        while (cluster.slot() <= ScriptedChain.LAST_SLOT) {
          cluster.step();
          while (node.doWork() > 0) {}
          streams.step(cluster.nanoTime());
          streams.publish();
          assertEquals(Optional.empty(), withSlots.poll(false), description);
          assertEquals(Optional.empty(), events.poll(false), description);
        }
        assertEquals(
            grpc.gapSlots.isEmpty() ? Optional.empty() : Optional.of(Status.Code.UNAVAILABLE),
            withoutSlots.poll(false).map(Status::getCode),
            description);
        events.close();
      }
      for (Broker.Message message : broker.messagesFrom(1).values()) {
        if (message.subject().equals("vexor.slots")) {
          nats.onStatus(JSON.readTree(message.data()));
        }
      }
    }
    List.of(grpc, sse, nats).forEach(Received::checkComplete);
  }

  /// The complete blocks and the gaps that one consumer has received.
  private final class Received {
    private final String name;
    private final Set<Long> completeSlots = new HashSet<>();
    private final Set<Long> gapSlots = new HashSet<>();

    Received(String output) {
      name = description + ", " + output;
    }

    void onUpdate(byte[] message) {
      SubscribeUpdate update;
      try {
        update = SubscribeUpdate.parseFrom(message);
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
      Matcher gap = GAP.matcher(update.getSlot().getDeadError());
      if (gap.find()) {
        onGap(Long.parseLong(gap.group(1)), Long.parseLong(gap.group(2)));
      } else if (update.hasBlockMeta()) {
        long parent = update.getBlockMeta().getParentSlot();
        assertTrue(
            parent < FIRST_FAULT_SLOT || isAccountedFor(parent),
            name + ": a block meta precedes that of its parent " + parent);
        completeSlots.add(update.getBlockMeta().getSlot());
      }
    }

    void onEvent(String event) {
      try {
        for (String line : event.lines().filter(each -> each.startsWith("data: ")).toList()) {
          onStatus(JSON.readTree(line.substring("data: ".length())));
        }
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    void onStatus(JsonNode status) {
      if (status.has("first_slot")) {
        onGap(status.path("first_slot").asLong(), status.path("last_slot").asLong());
      } else if (status.path("status").asText().equals("complete")) {
        completeSlots.add(status.path("slot").asLong());
      }
    }

    /// A lost block's ancestors are unknown, so the slots shortly before it may be in a gap too.
    private void onGap(long firstSlot, long lastSlot) {
      assertTrue(
          chain.blocks.subMap(lastSlot, lastSlot + 32).keySet().stream()
              .anyMatch(slot -> faults.isActive(Kind.WITHHELD, slot)),
          name + ": false gap in slots " + firstSlot + " to " + lastSlot);
      assertTrue(!completeSlots.contains(lastSlot), name + ": a gap ends at the block " + lastSlot);
      LongStream.rangeClosed(firstSlot, lastSlot).forEach(gapSlots::add);
    }

    private boolean isAccountedFor(long slot) {
      return completeSlots.contains(slot) || gapSlots.contains(slot);
    }

    void checkComplete() {
      for (long slot : chain.blocks.tailMap(FIRST_FAULT_SLOT).keySet()) {
        assertTrue(isAccountedFor(slot), name + ": no block and no gap for slot " + slot);
      }
    }
  }
}
