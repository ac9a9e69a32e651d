package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// What an external node reports for a slot that does not end as a complete block.
final class BlockOutcomeTest {
  private static final LocalnetOptions OPTIONS =
      LocalnetOptions.DEFAULT
          .withNodes(3)
          .withSlots(20)
          .withSlotNs(250_000_000)
          .withTransactionsPerSecond(4)
          .withRules(LocalnetRules.DEFAULT.withConsensus(Consensus.ALPENGLOW).withAccounts());

  private static final class Outcomes implements NodeListener {
    final List<String> events = new ArrayList<>();

    @Override
    public void abandoned(BlockSummary partial, AbandonReason reason) {
      events.add(reason + " " + partial.slot());
    }

    @Override
    public void lost(BlockSummary partial) {
      events.add("lost " + partial.slot());
    }

    @Override
    public void gap(ChainEntry.Gap gap) {
      events.add("gap %d %s".formatted(gap.lastSlot(), gap.reason().label()));
    }

    @Override
    public void unverifiedGap(ChainEntry.Gap gap) {
      events.add("unverified gap %d %s".formatted(gap.lastSlot(), gap.reason().label()));
    }
  }

  /// The node receives the first `shreds` shreds of slot 6, which the cluster finalizes.
  @ParameterizedTest
  @CsvSource({
    "true, true, 32, gap 6 unavailable; lost 6",
    "false, true, 32, unverified gap 6 unavailable; lost 6",
    "false, true, 0, unverified gap 6 unavailable",
    "false, false, 0, unverified gap 6 repair_disabled"
  })
  void aLostBlockIsAGapAndNeverSkipped(
      boolean verifies, boolean repairs, int shreds, String expected) throws Exception {
    var outcomes = new Outcomes();
    NodeConfig.Builder config =
        NodeConfig.builder()
            .listener(outcomes)
            .repair(new ChainLimits(repairs, 100, Duration.ofSeconds(1)));
    Predicate<ShredView> isLost = shred -> shred.slot() == 6 && shred.index() >= shreds;
    try (var simulation = new Simulation(OPTIONS)) {
      if (verifies) {
        config.rankMap(simulation.localnet.ranks().orElseThrow());
      }
      simulation.join(config, isLost);
      simulation.produce(0);
      assertEquals(expected, String.join("; ", outcomes.events));
    }
  }
}
