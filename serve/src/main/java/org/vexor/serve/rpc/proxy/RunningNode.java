package org.vexor.serve.rpc.proxy;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.SendingService;
import org.vexor.runtime.health.Problem;
import org.vexor.serve.rpc.RpcNode;
import org.vexor.serve.rpc.SubmitResult;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.Submission;

/// Gives the proxy's methods access to a started node's sender and gossip table. Thread-safe.
record RunningNode(
    NodeContext node, SendingService sending, GossipNodes gossip, boolean restrictsLeaders)
    implements ProxyMethods.LocalNode {
  @Override
  public SubmitResult submit(
      Signature signature,
      byte[] transaction,
      OptionalInt retries,
      Optional<InetSocketAddress> connection) {
    if (sending.clock().estimate(node.environment().nanoTime()).isEmpty()) {
      return new SubmitResult.Refused("the slot is not known yet");
    }
    SendTransactionService service = sending.transactions();
    Submission submission =
        service.submitUnawaited(
            service
                .newRequest(signature, transaction)
                .withRetries(retries.orElse(SendRequest.ANY))
                .withClient(connection.map(InetSocketAddress::getAddress)));
    return switch (submission) {
      case ACCEPTED, DUPLICATE -> new SubmitResult.Accepted();
      case NO_TARGET ->
          new SubmitResult.Refused(service.plan().problem().orElse("no leader is known"));
      case FULL -> new SubmitResult.Refused("too many transactions are pending; retry later");
      case CLOSED -> new SubmitResult.Refused("the node is shutting down");
      default -> new SubmitResult.Refused(submission.name());
    };
  }

  @Override
  public boolean canSubmitAtOnce() {
    return sending.transactions().canSubmitAtOnce();
  }

  @Override
  public Optional<String> problem() {
    return node.health().drain().or(sending::problem).map(Problem::reason);
  }

  @Override
  public Pubkey identity() {
    return gossip.identity();
  }

  @Override
  public List<RpcNode> clusterNodes() {
    return gossip.get();
  }
}
