package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.runtime.health.Problem;
import org.vexor.serve.rpc.SendTransactionMethod;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.Preflight;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;

/// Makes the upstream calls of preflight checks, and judges whether simulations work. Thread-safe.
final class PreflightCalls implements SendTransactionMethod.Bank {
  private static final String SIMULATE = "simulateTransaction";

  private final RpcClient upstream;
  private final OnDemandJob job;

  PreflightCalls(RpcClient upstream, LongSupplier clockNs) {
    this.upstream = upstream;
    job =
        new OnDemandJob(
            "no preflight check completed",
            "check that the RPC node (--rpc) serves simulateTransaction, and its rate limit",
            clockNs);
  }

  @Override
  public JsonNode call(String method, ArrayNode params) throws IOException {
    return method.equals(SIMULATE)
        ? job.call(() -> simulate(params))
        : callUpstream(method, params);
  }

  /// After a failure, simulates an unsigned transfer until any result arrives. It blocks.
  void probe() {
    job.probe(this::simulateTransfer);
  }

  private JsonNode simulateTransfer() throws IOException {
    Pubkey payer = Pubkey.fromBase58("1nc1nerator11111111111111111111111111111111");
    var transfer =
        new Transaction(
            List.of(Signature.of(new byte[Signature.LENGTH])),
            new MessageBuilder(payer)
                .add(SystemProgram.transfer(payer, payer, 0))
                .buildLegacy(Hash.ZERO));
    return simulate(
        Preflight.params(transfer.toByteArray(), JsonNodeFactory.instance.objectNode()));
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
    return job.problem();
  }
}
