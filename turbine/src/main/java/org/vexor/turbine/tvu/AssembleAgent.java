package org.vexor.turbine.tvu;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// The last stage of a receiver with several verification threads. It assembles blocks from the
/// shreds that the [VerifyWorker]s have verified. It also verifies and assembles the shreds from
/// repair and from additional sources.
final class AssembleAgent implements Stage {
  private static final int RING_BYTES = 16 << 20;
  private static final int MAX_SHREDS_PER_POLL = 64;

  // Offsets in a queued message, which holds the receive time, Merkle root, leaf hash and shred.
  private static final long ROOT_OFFSET = Long.BYTES;
  private static final long LEAF_OFFSET = ROOT_OFFSET + ShredLayout.ROOT_BYTES;
  private static final int SHRED_OFFSET = (int) LEAF_OFFSET + ShredLayout.ROOT_BYTES;

  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final ByteRing.Reader onMessage = this::onMessage;
  private final ShredView shred = new ShredView();
  private final byte[] root = new byte[ShredLayout.ROOT_BYTES];
  private final byte[] leaf = new byte[ShredLayout.ROOT_BYTES];
  private final VerifyStage stage;

  AssembleAgent(VerifyStage stage) {
    this.stage = stage;
  }

  /// Queues a verified shred, or returns false if the queue is full. Thread-safe.
  boolean offer(ShredView verified, byte[] shredRoot, byte[] shredLeaf, long receivedNs) {
    int position = ring.claim(SHRED_OFFSET + verified.length());
    if (position == ByteRing.FULL) {
      return false;
    }
    MemorySegment memory = ring.memory();
    memory.set(JAVA_LONG, position, receivedNs);
    MemorySegment.copy(
        shredRoot, 0, memory, JAVA_BYTE, position + ROOT_OFFSET, ShredLayout.ROOT_BYTES);
    MemorySegment.copy(
        shredLeaf, 0, memory, JAVA_BYTE, position + LEAF_OFFSET, ShredLayout.ROOT_BYTES);
    MemorySegment.copy(
        verified.bytes(),
        verified.base(),
        memory,
        JAVA_BYTE,
        (long) position + SHRED_OFFSET,
        verified.length());
    ring.commit(position, SHRED_OFFSET + verified.length());
    return true;
  }

  private void onMessage(int position, int length) {
    MemorySegment memory = ring.memory();
    MemorySegment.copy(memory, JAVA_BYTE, position + ROOT_OFFSET, root, 0, root.length);
    MemorySegment.copy(memory, JAVA_BYTE, position + LEAF_OFFSET, leaf, 0, leaf.length);
    ShredRefusal _ = shred.parse(memory, (long) position + SHRED_OFFSET, length - SHRED_OFFSET);
    boolean _ =
        stage.assemble(
            shred, root, leaf, BudgetedVerifier.TURBINE, memory.get(JAVA_LONG, position));
  }

  @Override
  public int doWork() {
    return stage.poll(ring.read(onMessage, MAX_SHREDS_PER_POLL), MAX_SHREDS_PER_POLL);
  }

  @Override
  public Optional<ByteRing> input() {
    return Optional.of(ring);
  }

  @Override
  public String roleName() {
    return "tvu-assemble";
  }

  @Override
  public void onClose() {
    int _ = ring.read(onMessage, Integer.MAX_VALUE);
    stage.finish();
  }
}
