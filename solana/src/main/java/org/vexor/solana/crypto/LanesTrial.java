package org.vexor.solana.crypto;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.vexor.solana.crypto.lanes.EquationLanes;

/// Decides once per process whether to use SIMD signature verification.
///
/// Vector code is about a hundred times slower until the JIT has compiled it, and on some machines
/// it is never faster. A background thread runs it on known signatures until it beats scalar
/// verification, or a timeout expires.
final class LanesTrial {
  private static final System.Logger LOG = System.getLogger(LanesTrial.class.getName());
  private static final LanesTrial PROCESS = new LanesTrial();

  private static final long LONGEST_NS = TimeUnit.SECONDS.toNanos(30);

  /// This many back-to-back rounds trigger compilation. Later rounds pause, to use a tenth of a
  /// core.
  private static final int ROUNDS_AT_ONCE = 32;

  private static final int REST_PER_ROUND = 9;
  private static final int FAST_IN_A_ROW = 8;
  private static final double FASTER = 0.9;

  private final AtomicBoolean begun = new AtomicBoolean();
  private volatile boolean passed;

  /// Returns the process-wide instance.
  static LanesTrial ofProcess() {
    return PROCESS;
  }

  /// Returns whether SIMD should be used. The first call starts the calibration.
  boolean isPassed() {
    if (!passed && !begun.getAndSet(true)) {
      EquationLanes.open()
          .ifPresent(
              lanes ->
                  Thread.ofPlatform()
                      .name("ed25519-lanes-trial")
                      .daemon()
                      .start(() -> passed = run(new SignatureLanes(lanes))));
    }
    return passed;
  }

  /// Disables SIMD for good, after it has rejected a valid signature.
  void disprove(String what) {
    passed = false;
    LOG.log(
        System.Logger.Level.WARNING,
        "SIMD Ed25519 verification returned a wrong result; falling back to scalar"
            + " verification, {0}",
        what);
  }

  private static boolean run(SignatureLanes lanes) {
    List<SignedMessage> batch = batch(lanes.width());
    double single = singleNs(batch);
    long endNs = System.nanoTime() + LONGEST_NS;
    int fast = 0;
    int round = 0;
    for (; fast < FAST_IN_A_ROW && System.nanoTime() < endNs; round++) {
      long startNs = System.nanoTime();
      int good = lanes.judge(batch, 0);
      long tookNs = System.nanoTime() - startNs;
      boolean isFast = tookNs < FASTER * single * batch.size();
      if (round >= ROUNDS_AT_ONCE && !isFast) {
        LockSupport.parkNanos(REST_PER_ROUND * tookNs);
      }
      if (good != 0b0101_0101) {
        LOG.log(
            System.Logger.Level.WARNING,
            "SIMD Ed25519 verification failed its self-test; using scalar verification,"
                + " good={0}",
            Integer.toBinaryString(good));
        return false;
      }
      fast = isFast ? fast + 1 : 0;
    }
    LOG.log(
        System.Logger.Level.DEBUG,
        "Ed25519 verification: {0}, rounds={1} single={2} ns",
        fast == FAST_IN_A_ROW ? "SIMD" : "scalar",
        round,
        Math.round(single));
    return fast == FAST_IN_A_ROW;
  }

  /// Returns a test batch in which every second signature is invalid.
  private static List<SignedMessage> batch(int count) {
    var batch = new ArrayList<SignedMessage>();
    for (int i = 0; i < count; i++) {
      byte[] message = new byte[200];
      message[0] = (byte) i;
      Keypair keypair = Keypair.fromSeed(Arrays.copyOf(message, Keypair.SEED_LENGTH));
      batch.add(SignedMessage.of(message, keypair.sign(message), keypair.publicKey()));
      message[1] = (byte) (i & 1);
    }
    return batch;
  }

  private static double singleNs(List<SignedMessage> batch) {
    var verifier = new Ed25519Verifier();
    long ns = Long.MAX_VALUE;
    for (int round = 0; round < ROUNDS_AT_ONCE; round++) {
      long startNs = System.nanoTime();
      batch.forEach(verifier::verify);
      ns = Math.min(ns, System.nanoTime() - startNs);
    }
    return (double) ns / batch.size();
  }
}
