package org.vexor.turbine.tvu;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// The last stage of a receiver with several verification threads. It assembles blocks from the
/// shreds that the [VerifyWorker]s have verified. It also verifies and assembles the shreds from
/// repair and from additional sources.
final class AssembleAgent implements Stage {
  private static final int RING_BYTES = 16 << 20;
  private static final int LIMIT = 64;

  // Offsets in a queued message, which holds the receive time, Merkle root, leaf hash and shred.
  private static final long ROOT = Long.BYTES;
  private static final long LEAF = ROOT + ShredLayout.ROOT_BYTES;
  private static final int SHRED = (int) LEAF + ShredLayout.ROOT_BYTES;

  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final ByteRing.Reader read = this::read;
  private final ShredView shred = new ShredView();
  private final byte[] root = new byte[ShredLayout.ROOT_BYTES];
  private final byte[] leaf = new byte[ShredLayout.ROOT_BYTES];
  private final VerifyStage stage;

  AssembleAgent(VerifyStage stage) {
    this.stage = stage;
  }

  /// Queues a verified shred, or returns false if the queue is full. Thread-safe.
  boolean offer(ShredView verified, byte[] shredRoot, byte[] shredLeaf, long receivedNs) {
    int at = ring.claim(SHRED + verified.length());
    if (at == ByteRing.FULL) {
      return false;
    }
    MemorySegment memory = ring.memory();
    memory.set(JAVA_LONG, at, receivedNs);
    MemorySegment.copy(shredRoot, 0, memory, JAVA_BYTE, at + ROOT, ShredLayout.ROOT_BYTES);
    MemorySegment.copy(shredLeaf, 0, memory, JAVA_BYTE, at + LEAF, ShredLayout.ROOT_BYTES);
    MemorySegment.copy(
        verified.bytes(), verified.base(), memory, JAVA_BYTE, (long) at + SHRED, verified.length());
    ring.commit(at, SHRED + verified.length());
    return true;
  }

  private void read(int at, int length) {
    MemorySegment memory = ring.memory();
    MemorySegment.copy(memory, JAVA_BYTE, at + ROOT, root, 0, root.length);
    MemorySegment.copy(memory, JAVA_BYTE, at + LEAF, leaf, 0, leaf.length);
    ShredRefusal _ = shred.parse(memory, (long) at + SHRED, length - SHRED);
    boolean _ =
        stage.assemble(shred, root, leaf, BudgetedVerifier.TURBINE, memory.get(JAVA_LONG, at));
  }

  @Override
  public int doWork() {
    return ring.read(read, LIMIT) + stage.poll();
  }

  @Override
  public String roleName() {
    return "tvu-assemble";
  }

  @Override
  public void onClose() {
    int _ = ring.read(read, Integer.MAX_VALUE);
    stage.finish();
  }
}
