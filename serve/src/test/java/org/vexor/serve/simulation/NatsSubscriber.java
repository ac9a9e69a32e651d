package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.vexor.examples.nats.Checkpoint;
import org.vexor.examples.nats.FinalizedBlockReader;

/// Runs the reference NATS consumer, and checks what it delivers: each finalized block once and
/// whole, in chain order unless it fills a gap. A gap needs one publisher that lacked the block,
/// and may remain only if all of them did.
final class NatsSubscriber implements FinalizedBlockReader.Listener {
  private final SimulatedBroker broker;
  private final ScriptedChain chain;
  private final List<LongPredicate> publishers;
  private final FinalizedBlockReader reader;
  private final Set<Long> deliveredSlots = new HashSet<>();
  private long nextSlot = ScriptedChain.FIRST_SLOT;
  private long nextSequence = 1;
  private long lastBlockSlot = -1;

  /// Creates a consumer at the beginning of the stream.
  ///
  /// @param publishers for each publisher, whether it may be unable to publish the block of a slot
  NatsSubscriber(SimulatedBroker broker, ScriptedChain chain, List<LongPredicate> publishers) {
    this.broker = broker;
    this.chain = chain;
    this.publishers = publishers;
    reader = broker.reader(Checkpoint.at(ScriptedChain.FIRST_SLOT), this);
  }

  /// Reads the new statuses.
  void poll() throws IOException, InterruptedException {
    nextSequence = broker.readFrom(nextSequence, reader);
  }

  /// Reads the statuses from the beginning again, as the manual prescribes after a reconnection.
  void reconnect() {
    nextSequence = 1;
  }

  @Override
  public void onBlock(FinalizedBlockReader.Block block, Checkpoint checkpoint) {
    long slot = block.slot();
    String context = "NATS, slot " + slot;
    ScriptedBlock expected = chain.blocks.get(slot);
    assertNotNull(expected, context + " was skipped");
    assertEquals(expected.ref().id().toString(), block.id(), context);
    assertEquals(expected.parentSlot(), block.parentSlot(), context);
    assertEquals(
        expected.transactions(),
        block.batches().stream().flatMap(batch -> ReceivedData.signatures(batch).stream()).toList(),
        context);
    assertTrue(deliveredSlots.add(slot), context + " is delivered twice");
    assertTrue(block.parentSlot() < nextSlot, context + " follows neither its parent nor a gap");
    nextSlot = Math.max(nextSlot, slot + 1);
    lastBlockSlot = Math.max(lastBlockSlot, slot);
  }

  long lastBlockSlot() {
    return lastBlockSlot;
  }

  @Override
  public void onGap(long firstSlot, long lastSlot, Checkpoint checkpoint) {
    assertEquals(nextSlot, firstSlot, "NATS: a gap must continue the chain");
    for (long slot : chain.blocks.subMap(firstSlot, lastSlot + 1).keySet()) {
      assertTrue(
          publishers.stream().anyMatch(mayLack -> mayLack.test(slot)),
          () -> "NATS: the gap in slot " + slot + " was avoidable");
    }
    nextSlot = lastSlot + 1;
  }

  /// See [SimulatedClient#backlog].
  Optional<String> backlog(long endSlot) {
    return chain.blocks.headMap(endSlot).keySet().stream()
        .filter(slot -> !deliveredSlots.contains(slot))
        .filter(slot -> slot >= nextSlot || !publishers.stream().allMatch(it -> it.test(slot)))
        .findFirst()
        .map(slot -> "NATS: the stream lacks slot " + slot);
  }
}
