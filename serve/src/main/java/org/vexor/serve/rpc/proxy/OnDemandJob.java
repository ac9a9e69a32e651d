package org.vexor.serve.rpc.proxy;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.solana.http.Futures;
import org.vexor.solana.rpc.RpcException;

/// The health of a job whose probes would cost the user RPC calls. It counts as working until a
/// client gets an error, and is then probed until it works again. Thread-safe.
final class OnDemandJob {
  private static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

  private final JobHealth health;
  private final String fix;
  private final LongSupplier clockNs;
  private String failure = "";
  private long probeDueNs;

  @FunctionalInterface
  interface Call<T> {
    T run() throws IOException;
  }

  /// @param missingResult see [JobHealth#JobHealth]
  OnDemandJob(String missingResult, String fix, LongSupplier clockNs) {
    this.fix = fix;
    this.clockNs = clockNs;
    health = new JobHealth(missingResult, clockNs);
    probeDueNs = clockNs.getAsLong();
  }

  /// Records the result of a client's request.
  ///
  /// @param error empty for a success
  private synchronized void onResult(Optional<String> error) {
    health.idle();
    failure = error.orElse(failure);
    error.ifPresentOrElse(_ -> health.failed(), health::succeeded);
  }

  /// Makes a client's call and records its result. A provider can refuse a whole method with the
  /// error for a client's mistake, so a probe decides then.
  <T> T call(Call<T> call) throws IOException {
    try {
      T result = call.run();
      onResult(Optional.empty());
      return result;
    } catch (IOException e) {
      onFailure(e);
      throw e;
    }
  }

  /// Like [#call], for a call that is in progress.
  <T> CompletableFuture<T> watch(CompletableFuture<T> call) {
    return call.whenComplete(
        (_, error) -> {
          if (error == null) {
            onResult(Optional.empty());
          } else if (Futures.cause(error) instanceof IOException e) {
            onFailure(e);
          }
        });
  }

  private void onFailure(IOException e) {
    if (e instanceof RpcException error && error.mayBeCallersMistake()) {
      health.requireProbe();
    } else {
      onResult(Optional.of(String.valueOf(e.getMessage())));
    }
  }

  /// Makes the call if a probe is due. It blocks.
  void probe(Call<?> call) {
    if (tryBeginProbe()) {
      try {
        var _ = call.run();
        onProbeResult(Optional.empty());
      } catch (IOException e) {
        onProbeResult(Optional.of(String.valueOf(e.getMessage())));
      }
    }
  }

  private synchronized boolean tryBeginProbe() {
    long nowNs = clockNs.getAsLong();
    if (!health.needsProbe() || nowNs - probeDueNs < 0) {
      return false;
    }
    probeDueNs = nowNs + PROBE_INTERVAL_NS;
    return true;
  }

  private synchronized void onProbeResult(Optional<String> error) {
    failure = error.orElse(failure);
    if (error.isEmpty()) {
      health.probeSucceededAt(clockNs.getAsLong());
    }
  }

  synchronized Optional<Problem> problem() {
    health.idle();
    return health.problem(() -> new Problem(Problem.Kind.RPC_FAILURE, failure, fix));
  }
}
