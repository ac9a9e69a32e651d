package org.vexor.solana.vector;

import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;

/// The vector lanes that every [Sha256Batch] of the process uses. There are none until [#calibrate]
/// has measured them, because the Vector API is up to 1,000 times slower than the JDK's digest
/// before C2 has compiled it. Thread-safe.
public final class Sha256Lanes {
  /// Selects the JDK's digest.
  public static final Sha256Lanes NONE = new Sha256Lanes(null, Integer.MAX_VALUE);

  /// About the length of a shred's Merkle leaf.
  private static final int MESSAGE_BYTES = 1_070;

  /// For such messages, compiled lanes take about 10 µs, and uncompiled ones over 300 µs.
  private static final long MAX_COMPILED_NS = 50_000;

  private static final int COMPILED_SAMPLES = 1_000;
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final byte[] NO_PREFIX = {};

  private static volatile Sha256Lanes selected = NONE;
  private static boolean isCalibrated;

  private final @Nullable Sha256Kernel kernel;
  private final int minMessages;

  private Sha256Lanes(@Nullable Sha256Kernel kernel, int minMessages) {
    this.kernel = kernel;
    this.minMessages = minMessages;
  }

  /// Returns lanes that hash every batch, however slowly. Needs the Vector API.
  ///
  /// @param bits the vector width, or 0 for the fastest
  public static Sha256Lanes forced(int bits) {
    return new Sha256Lanes(Sha256Kernel.of(bits), 1);
  }

  public static Sha256Lanes selected() {
    return selected;
  }

  /// Makes all batches use `lanes`, after the messages that are waiting in them.
  public static void select(Sha256Lanes lanes) {
    selected = lanes;
  }

  /// Runs the lanes until they are compiled, and selects them for the batch sizes at which they are
  /// faster than the JDK's digest. Takes about a second, once in a process.
  ///
  /// @param stop polled often; calibration ends without a result if it returns true
  public static synchronized void calibrate(BooleanSupplier stop) {
    if (isCalibrated || stop.getAsBoolean() || !VectorModule.isUsable()) {
      return;
    }
    Sha256Lanes lanes = forced(0);
    boolean hasShaInstructions =
        VectorWidth.CPU_FLAGS.contains("sha_ni") || VectorWidth.CPU_FLAGS.contains("sha2");
    // Only 16 lanes can beat the CPU's own SHA-256 instructions.
    if (!hasShaInstructions || lanes.count() >= 16) {
      select(measure(lanes, stop));
    }
    isCalibrated = !stop.getAsBoolean();
  }

  private static Sha256Lanes measure(Sha256Lanes lanes, BooleanSupplier stop) {
    var inLanes = new Sha256Batch(() -> lanes);
    var oneByOne = new Sha256Batch(() -> NONE);
    byte[] messages = new byte[lanes.count() * MESSAGE_BYTES];
    new SplittableRandom(1).nextBytes(messages);
    byte[] expected = new byte[lanes.count() * Hash.LENGTH];
    byte[] actual = new byte[expected.length];
    // Minimums, because preemption cannot distort them.
    long jdkNs = Long.MAX_VALUE;
    long lanesNs = Long.MAX_VALUE;
    long startNs = System.nanoTime();
    for (int samples = 0; samples < COMPILED_SAMPLES; ) {
      jdkNs = Math.min(jdkNs, time(oneByOne, messages, expected));
      long elapsedNs = time(inLanes, messages, actual);
      if (!Arrays.equals(expected, actual)) {
        throw new IllegalStateException("the Vector API computes wrong SHA-256 digests");
      } else if (stop.getAsBoolean() || System.nanoTime() - startNs > TIMEOUT_NS) {
        return NONE;
      }
      lanesNs = Math.min(lanesNs, elapsedNs);
      if (lanesNs <= MAX_COMPILED_NS) {
        samples++;
      } else {
        LockSupport.parkNanos(elapsedNs); // leaves CPU time to the compiler
      }
    }
    // The lanes take about as long for one message as for a full batch.
    int breakEven = Math.toIntExact(lanesNs * lanes.count() / jdkNs + 1);
    return breakEven < lanes.count() ? new Sha256Lanes(lanes.kernel, Math.max(2, breakEven)) : NONE;
  }

  private static long time(Sha256Batch batch, byte[] messages, byte[] digests) {
    long startNs = System.nanoTime();
    for (int i = 0; i < messages.length / MESSAGE_BYTES; i++) {
      batch.add(NO_PREFIX, messages, i * MESSAGE_BYTES, MESSAGE_BYTES, digests, i * Hash.LENGTH);
    }
    batch.flush();
    return System.nanoTime() - startNs;
  }

  Sha256Kernel kernel() {
    return Objects.requireNonNull(kernel);
  }

  /// Returns the number of messages that are hashed together.
  int count() {
    return kernel == null ? 1 : kernel.lanes();
  }

  /// Returns the smallest batch that the lanes hash.
  int minMessages() {
    return minMessages;
  }

  @Override
  public String toString() {
    return kernel == null
        ? "the JDK's digest"
        : count() + " vector lanes for batches of " + minMessages + " or more";
  }
}
