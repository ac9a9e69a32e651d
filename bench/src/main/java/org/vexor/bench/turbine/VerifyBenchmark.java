package org.vexor.bench.turbine;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.SlotLeaders;
import org.vexor.turbine.verify.VerifyOutcome;

/// Parses and verifies shreds: each one's Merkle proof, and the leader's Ed25519 signature once per
/// set. Results are per shred.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
    value = 1,
    jvmArgsAppend = {"--add-modules", "jdk.incubator.vector"})
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class VerifyBenchmark {
  private final ShredView view = new ShredView();
  private final Ed25519Verifier signatures = new Ed25519Verifier();
  private byte[][] shreds = {};
  private SlotLeaders leaders = (slot, target) -> false;
  private ShredVerifier verifier = new ShredVerifier(leaders, signatures);

  /// Loads the shreds.
  @Setup
  public void load() {
    BenchInput input = BenchInput.load();
    shreds = input.shreds();
    leaders = SlotLeaders.always(input.leader());
  }

  /// Starts each pass with an empty cache. A pass takes milliseconds, so a setup per invocation
  /// does not distort the timing.
  @Setup(Level.Invocation)
  public void resetVerifier() {
    verifier = new ShredVerifier(leaders, signatures);
  }

  /// One pass over all shreds.
  @Benchmark
  @OperationsPerInvocation(BenchInput.SHREDS)
  public void verifyStage() {
    for (byte[] shred : shreds) {
      if (view.parse(shred, 0, shred.length) != ShredRefusal.NONE
          || verifier.verify(view) != VerifyOutcome.VERIFIED) {
        throw new IllegalStateException("an input shred failed verification; check the leader");
      }
    }
  }

  /// Checks that each set cost exactly one signature check.
  @TearDown(Level.Invocation)
  public void checkSignatureCount() {
    if (verifier.signatureChecks() != BenchInput.SETS) {
      throw new IllegalStateException(
          verifier.signatureChecks() + " signature checks for " + BenchInput.SETS + " sets");
    }
  }
}
