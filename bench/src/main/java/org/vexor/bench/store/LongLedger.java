package org.vexor.bench.store;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;

/// Measures how a ledger's costs depend on its length. Segments have mainnet's 107 slots, but each
/// block is a single shred, so a week of slots takes 3.7 GB.
public final class LongLedger {
  private static final int SLOTS_PER_SEGMENT = 107;
  private static final int RECORD_BYTES = 16 + ShredLayout.DATA_SHRED_BYTES;
  private static final long FIRST_SLOT = 1_000;
  private static final int SAMPLES = 20_000;
  private static final StoreOptions OPTIONS =
      new StoreOptions(1L << 50, Duration.ofDays(36_500), SLOTS_PER_SEGMENT * RECORD_BYTES);

  private final ByteBuffer shred =
      ByteBuffer.allocate(ShredLayout.DATA_SHRED_BYTES).order(ByteOrder.LITTLE_ENDIAN);

  private interface Operation {
    void run(int round) throws IOException;
  }

  private LongLedger() {
    shred.put(
        ShredLayout.VARIANT_OFFSET,
        (byte) (ShredLayout.TYPE_DATA_CHAINED | ShredLayout.SET_PROOF_ENTRIES));
    shred.putShort(ShredLayout.PARENT_OFFSET_OFFSET, (short) 1);
    shred.put(ShredLayout.FLAGS_OFFSET, (byte) ShredLayout.FLAG_LAST_IN_SLOT);
    shred.putShort(ShredLayout.SIZE_OFFSET, (short) ShredLayout.DATA_HEADER_BYTES);
  }

  /// Writes or measures one ledger.
  ///
  /// @param args `write` or `measure`, the directory, and the number of slots
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[1]);
    int slots = Integer.parseInt(args[2]);
    if (args[0].equals("write")) {
      new LongLedger().write(directory, slots);
    } else {
      new LongLedger().measure(directory, slots);
    }
  }

  private byte[] shred(long slot) {
    return shred.putLong(ShredLayout.SLOT_OFFSET, slot).array();
  }

  private void write(Path directory, int slots) throws IOException {
    var recorder =
        new StoreRecorder(ShredStore.open(directory, OPTIONS), System::nanoTime, () -> 1L << 60);
    for (int i = 1; i <= slots; i++) {
      long slot = FIRST_SLOT + i - 1;
      recorder.accept(shred(slot), 0, shred.capacity());
      recorder.finalized(new ChainEntry.Block(new BlockRef(slot, Hash.ZERO), slot - 1));
      if (i % SLOTS_PER_SEGMENT == 0) {
        int _ = recorder.doWork();
      }
    }
    recorder.onClose();
    if (recorder.stored() != slots) {
      throw new IOException("cannot write " + directory + ": " + recorder.trouble());
    }
  }

  private void measure(Path directory, int slots) throws IOException {
    long heapBefore = heapBytes();
    long startNs = System.nanoTime();
    long startCpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    // Large segments, so that no commit below seals one.
    try (ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(OPTIONS.maxBytes()))) {
      double openSeconds = (System.nanoTime() - startNs) / 1e9;
      double cpuSeconds =
          (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startCpuNs) / 1e9;
      StoreContent content = store.content();
      var random = new SplittableRandom(1);
      double lookupUs =
          medianUs(
              _ -> {
                long slot = FIRST_SLOT + random.nextInt(slots);
                if (content.shredCount(slot) != 1
                    || !(content.finality().read(slot).orElseThrow() instanceof ChainEntry.Block)) {
                  throw new IOException("slot " + slot + " is not in the ledger");
                }
              });
      double commitUs =
          medianUs(
              round -> {
                store.append(
                    1L << 60, shred(FIRST_SLOT + slots + round / 512), 0, shred.capacity());
                store.commit();
              });
      System.out.printf(
          Locale.ROOT,
          "{\"heap_mb\":%.1f,\"open_s\":%.2f,\"open_cpu_s\":%.2f,\"lookup_us\":%.1f,\"commit_us\":%.1f}%n",
          (heapBytes() - heapBefore) / 1e6,
          openSeconds,
          cpuSeconds,
          lookupUs,
          commitUs);
    }
  }

  /// The median of the second half of the rounds; the first half is the warm-up.
  private static double medianUs(Operation operation) throws IOException {
    long[] ns = new long[SAMPLES];
    for (int round = 0; round < 2 * SAMPLES; round++) {
      long startNs = System.nanoTime();
      operation.run(round);
      ns[round % SAMPLES] = System.nanoTime() - startNs;
    }
    Arrays.sort(ns);
    return ns[SAMPLES / 2] / 1e3;
  }

  private static long heapBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
