package org.vexor.localnet;

import java.util.Optional;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.solana.entry.BlockComponent.Footer;

/// Produces and discards a block, so that the first slot is not delayed by class loading.
final class WarmUp {
  private WarmUp() {}

  static void run(LocalnetContext context) {
    Cluster cluster = context.cluster();
    LocalnetOptions options = context.options();
    RecentBlocks scratchChain = new RecentBlocks(cluster.genesis());
    LeaderPools emptyIntake = new LeaderPools(1, scratchChain);
    switch (options.rules().consensus()) {
      case TOWER -> {
        BlockProducer producer =
            new BlockProducer(cluster, options, emptyIntake, Optional.empty(), scratchChain);
        producer.begin(1, 0);
        for (int batch = 0; batch < BlockProducer.BATCHES; batch++) {
          producer.nextBatch(shred -> {});
        }
      }
      case ALPENGLOW -> {
        Tip genesis = WindowLeaders.genesis(cluster);
        BlockBuilder builder =
            new BlockBuilder(
                cluster, options, genesis, emptyIntake, Optional.empty(), scratchChain);
        builder.begin(1, 0, genesis, shred -> {});
        builder.addEntries(1, shred -> {});
        BlockBuilder.Finished _ =
            builder.end(new Footer(cluster.genesis(), 1, "warm-up"), shred -> {});
      }
    }
  }
}
