package org.vexor.serve.rpc.proxy;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.runtime.internal.Problem;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcResponse;

/// Forwards `getLatestBlockhash`, whose results stand for those of all forwarded calls: every
/// payment begins with it, and unlike other methods it costs the same for any parameters.
/// Thread-safe.
final class BlockhashCalls {
  static final String METHOD = "getLatestBlockhash";

  private final RpcClient upstream;
  private final OnDemandJob job;

  BlockhashCalls(RpcClient upstream, LongSupplier clockNs) {
    this.upstream = upstream;
    job =
        new OnDemandJob(
            "no blockhash forwarded", "check the RPC node (--rpc), and its rate limit", clockNs);
  }

  RpcResponse forward(RpcParams params) throws RpcException {
    try {
      RpcResponse response = upstream.forward(METHOD, params.list(), params.id());
      job.onResult(Optional.empty());
      return response;
    } catch (RpcException e) {
      job.onFailure(e);
      throw e;
    }
  }

  /// After a failure, requests a blockhash until one arrives. It blocks.
  void probe() {
    job.probe(() -> upstream.call(METHOD));
  }

  Optional<Problem> problem() {
    return job.problem();
  }
}
