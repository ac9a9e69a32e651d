package org.vexor.localnet;

import java.util.Optional;
import org.vexor.localnet.chain.Intake;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.solana.entry.BlockComponent.Footer;

/// Produces and discards a block, so that the first slot is not delayed by class loading.
final class WarmUp {
  private WarmUp() {}

  static void run(LocalnetContext context) {
    Cluster cluster = context.cluster();
    LocalnetOptions options = context.options();
    RecentBlocks nowhere = new RecentBlocks(cluster.genesis());
    Intake nothing = new Intake(1, nowhere);
    switch (options.rules().consensus()) {
      case TOWER -> {
        BlockProducer producer =
            new BlockProducer(cluster, options, nothing, Optional.empty(), nowhere);
        producer.begin(1, 0);
        for (int piece = 0; piece < BlockProducer.PIECES; piece++) {
          producer.nextPiece(shred -> {});
        }
      }
      case ALPENGLOW -> {
        Tip genesis = WindowLeaders.genesis(cluster);
        BlockBuilder builder =
            new BlockBuilder(cluster, options, genesis, nothing, Optional.empty(), nowhere);
        builder.begin(1, 0, genesis, shred -> {});
        builder.addEntries(1, shred -> {});
        BlockBuilder.Finished _ =
            builder.end(new Footer(cluster.genesis(), 1, "warm-up"), shred -> {});
      }
    }
  }
}
