package org.vexor.turbine.erasure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.vexor.bench.turbine.BenchInput;
import org.vexor.turbine.shred.ShredLayout;

/// Recovers 32 shards from the other 32 with each kernel. Results are per set. It is in this
/// package because the kernels are package-private.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
    value = 1,
    jvmArgsAppend = {"--add-modules", "jdk.incubator.vector"})
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class KernelBenchmark {
  /// The kernel: "scalar" or "vector".
  @Param({"scalar", "vector"})
  public String kernel = "vector";

  /// Which 32 shards are lost: a "random" half, or all the "data".
  @Param({"random", "data"})
  public String lost = "random";

  private final ShardTable table = new ShardTable();
  private final byte[][] recovered = new byte[2 * BenchInput.DATA][ShredLayout.MAX_SHRED_BYTES];
  private ReedSolomon codec = new ReedSolomon();
  private byte[][][] shreds = {};
  private boolean[][] missing = {};

  /// Loads the shreds, chooses the lost ones, and checks that they are recovered correctly.
  @Setup
  public void load() {
    codec =
        new ReedSolomon(kernel.equals("scalar") ? new ScalarKernel() : VectorKernel.preferred());
    shreds =
        BenchInput.load().sets().stream()
            .map(set -> set.toArray(byte[][]::new))
            .toArray(byte[][][]::new);
    missing = new boolean[shreds.length][2 * BenchInput.DATA];
    Random random = new Random(1);
    for (int set = 0; set < shreds.length; set++) {
      List<Integer> positions = new ArrayList<>();
      for (int position = 0; position < 2 * BenchInput.DATA; position++) {
        positions.add(position);
      }
      if (lost.equals("random")) {
        Collections.shuffle(positions, random);
      }
      for (int position : positions.subList(0, BenchInput.DATA)) {
        missing[set][position] = true;
      }
      recoverSet(set);
      check(set);
    }
  }

  private static int variant(byte[] shred) {
    return shred[ShredLayout.VARIANT_OFFSET] & 0xff;
  }

  private void check(int set) {
    for (int position = 0; position < shreds[set].length; position++) {
      byte[] shred = shreds[set][position];
      int at = ShredLayout.erasureOffset(variant(shred));
      int end = at + ShredLayout.erasureBytes(variant(shred));
      if (missing[set][position] && !Arrays.equals(shred, at, end, recovered[position], at, end)) {
        throw new IllegalStateException(
            "shard " + position + " of set " + set + " was recovered incorrectly");
      }
    }
  }

  private void recoverSet(int set) {
    table.reset(BenchInput.DATA, BenchInput.DATA);
    for (int position = 0; position < shreds[set].length; position++) {
      byte[] shred = shreds[set][position];
      int offset = ShredLayout.erasureOffset(variant(shred));
      if (missing[set][position]) {
        table.missing(position, recovered[position], offset);
      } else {
        table.present(position, shred, offset);
      }
    }
    if (!codec.reconstruct(table, ShredLayout.erasureBytes(variant(shreds[set][0])))) {
      throw new IllegalStateException("half of set " + set + " is not enough");
    }
  }

  /// One pass over all sets.
  @Benchmark
  @OperationsPerInvocation(BenchInput.SETS)
  public byte[][] reconstruct() {
    for (int set = 0; set < shreds.length; set++) {
      recoverSet(set);
    }
    return recovered;
  }
}
