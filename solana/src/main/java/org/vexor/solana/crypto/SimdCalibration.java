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
final class SimdCalibration {
  private static final System.Logger LOG = System.getLogger(SimdCalibration.class.getName());
  private static final SimdCalibration INSTANCE = new SimdCalibration();

  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

  /// This many back-to-back rounds trigger compilation. Later rounds pause, to use a tenth of a
  /// core.
  private static final int WARM_UP_ROUNDS = 32;

  private static final int PAUSE_FACTOR = 9;
  private static final int REQUIRED_FAST_ROUNDS = 8;
  private static final double MAX_TIME_RATIO = 0.9;

  private final AtomicBoolean started = new AtomicBoolean();
  private volatile boolean enabled;

  /// Returns the process-wide instance.
  static SimdCalibration instance() {
    return INSTANCE;
  }

  /// Returns whether SIMD should be used. The first call starts the calibration.
  boolean isEnabled() {
    if (!enabled && !started.getAndSet(true)) {
      EquationLanes.open()
          .ifPresent(
              lanes ->
                  Thread.ofPlatform()
                      .name("ed25519-lanes-trial")
                      .daemon()
                      .start(() -> enabled = run(new SignatureLanes(lanes))));
    }
    return enabled;
  }

  /// Disables SIMD for good, after it has rejected a valid signature.
  void disable(String details) {
    enabled = false;
    LOG.log(
        System.Logger.Level.WARNING,
        "SIMD Ed25519 verification returned a wrong result; falling back to scalar"
            + " verification, {0}",
        details);
  }

  private static boolean run(SignatureLanes lanes) {
    List<SignedMessage> batch = batch(lanes.width());
    double single = singleNs(batch);
    long endNs = System.nanoTime() + TIMEOUT_NS;
    int fast = 0;
    int round = 0;
    for (; fast < REQUIRED_FAST_ROUNDS && System.nanoTime() < endNs; round++) {
      long startNs = System.nanoTime();
      int validMask = lanes.verify(batch, 0);
      long tookNs = System.nanoTime() - startNs;
      boolean isFast = tookNs < MAX_TIME_RATIO * single * batch.size();
      if (round >= WARM_UP_ROUNDS && !isFast) {
        LockSupport.parkNanos(PAUSE_FACTOR * tookNs);
      }
      if (validMask != 0b0101_0101) {
        LOG.log(
            System.Logger.Level.WARNING,
            "SIMD Ed25519 verification failed its self-test; using scalar verification,"
                + " good={0}",
            Integer.toBinaryString(validMask));
        return false;
      }
      fast = isFast ? fast + 1 : 0;
    }
    LOG.log(
        System.Logger.Level.DEBUG,
        "Ed25519 verification: {0}, rounds={1} single={2} ns",
        fast == REQUIRED_FAST_ROUNDS ? "SIMD" : "scalar",
        round,
        Math.round(single));
    return fast == REQUIRED_FAST_ROUNDS;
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
    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      long startNs = System.nanoTime();
      batch.forEach(verifier::verify);
      ns = Math.min(ns, System.nanoTime() - startNs);
    }
    return (double) ns / batch.size();
  }
}
