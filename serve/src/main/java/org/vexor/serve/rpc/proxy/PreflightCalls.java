package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.runtime.internal.JobHealth;
import org.vexor.runtime.internal.Problem;
import org.vexor.serve.rpc.RpcOutcome;
import org.vexor.serve.rpc.SendTransactionMethod;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.internal.Preflight;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;

/// Makes the upstream calls of preflight checks, and judges whether simulations work. Thread-safe,
/// except for [#probe].
final class PreflightCalls implements SendTransactionMethod.Bank {
  private static final String SIMULATE = "simulateTransaction";
  private static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

  private final RpcClient upstream;
  private final LongSupplier clockNs;
  private final JobHealth health;
  private volatile String failure = "";
  private long probeDueNs;

  PreflightCalls(RpcClient upstream, LongSupplier clockNs) {
    this.upstream = upstream;
    this.clockNs = clockNs;
    health = new JobHealth("no preflight check completed", clockNs);
    probeDueNs = clockNs.getAsLong();
  }

  @Override
  public JsonNode call(String method, ArrayNode params) throws IOException {
    if (!method.equals(SIMULATE)) {
      return callUpstream(method, params);
    }
    health.idle();
    try {
      JsonNode result = simulate(params);
      health.succeeded();
      return result;
    } catch (IOException e) {
      if (!isClientsMistake(e)) {
        failure = String.valueOf(e.getMessage());
        health.failed();
      }
      throw e;
    }
  }

  private static boolean isClientsMistake(IOException e) {
    return e instanceof RpcException error
        && (error.code() == RpcOutcome.INVALID_PARAMS
            || error.code() == RpcException.MIN_CONTEXT_SLOT_NOT_REACHED);
  }

  /// After a failure, simulates an unsigned transfer until any result arrives. It blocks.
  void probe() {
    if (!health.needsProbe() || clockNs.getAsLong() - probeDueNs < 0) {
      return;
    }
    probeDueNs = clockNs.getAsLong() + PROBE_INTERVAL_NS;
    Pubkey payer = Pubkey.fromBase58("1nc1nerator11111111111111111111111111111111");
    var transfer =
        new Transaction(
            List.of(Signature.of(new byte[Signature.LENGTH])),
            new MessageBuilder(payer)
                .add(SystemProgram.transfer(payer, payer, 0))
                .buildLegacy(Hash.ZERO));
    try {
      var _ =
          simulate(Preflight.params(transfer.toByteArray(), JsonNodeFactory.instance.objectNode()));
      health.probeSucceededAt(clockNs.getAsLong());
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
    }
  }

  private JsonNode simulate(ArrayNode params) throws IOException {
    JsonNode result = callUpstream(SIMULATE, params);
    var _ = SendTransactionMethod.simulationValue(result);
    return result;
  }

  private JsonNode callUpstream(String method, ArrayNode params) throws IOException {
    try {
      return upstream.call(method, params.valueStream().toArray());
    } catch (RpcException e) {
      if (e.code() == RpcException.METHOD_NOT_FOUND) {
        // Passed on unchanged, the error would say that sendTransaction does not exist.
        throw new IOException(
            "not sent: the upstream RPC node has no %s for the preflight check".formatted(method),
            e);
      }
      throw e;
    }
  }

  /// Why transactions fail in the preflight check, whatever their contents; empty if they do not.
  Optional<Problem> problem() {
    health.idle();
    return health.problem(
        () ->
            new Problem(
                failure,
                "check that the RPC node (--rpc) serves simulateTransaction, and its rate limit"));
  }
}
