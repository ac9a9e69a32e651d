package org.vexor.examples;

import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.Blocks;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.verify.SlotLeaders;

/// Publishes completed blocks as a reactive stream. For Project Reactor, pass the publisher to
/// `JdkFlowAdapter.flowPublisherToFlux`.
public final class BlockFlow {
  public static void main(String[] arguments) {
    if (arguments.length != 3) {
      System.err.println("usage: BlockFlow ADDRESS:PORT SHRED_VERSION LEADER");
      System.exit(2);
    }
    try (var publisher = new SubmissionPublisher<BlockSummary>()) {
      var _ = publisher.consume(block -> System.out.println("slot " + block.slot()));
      receive(arguments, publisher);
    }
  }

  /// A subscriber that falls behind loses blocks, and never holds up the receiver.
  private static void receive(String[] arguments, SubmissionPublisher<BlockSummary> publisher) {
    var receiver =
        Blocks.receive(
            Endpoint.parse(arguments[0]),
            Integer.parseInt(arguments[1]),
            SlotLeaders.always(Pubkey.fromBase58(arguments[2])),
            block -> publisher.offer(block, BlockFlow::drop));
    System.out.println("receiving on " + receiver.port().localEndpoint());
    while (!Thread.interrupted()) {
      if (receiver.doWork() == 0) {
        receiver.engine().await(10_000_000);
      }
    }
    receiver.onClose();
  }

  private static boolean drop(
      Flow.Subscriber<? super BlockSummary> subscriber, BlockSummary block) {
    System.err.println("slot " + block.slot() + " dropped for " + subscriber);
    return false;
  }
}
