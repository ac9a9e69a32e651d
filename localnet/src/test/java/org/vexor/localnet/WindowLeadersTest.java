package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.localnet.chain.ChainView;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.localnet.votes.AdaptiveTimeout;
import org.vexor.localnet.votes.FooterCollector;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.Finality;

final class WindowLeadersTest {
  private final AtomicLong clock = new AtomicLong();
  private final Cluster cluster = new Cluster(2, 1, 0);
  private final Tip genesis = WindowLeaders.genesis(cluster);
  private final Queue<WindowLeaders.Ready> ready = new ArrayDeque<>();
  private final List<Long> produced = new ArrayList<>();

  private static final class Discard implements ShredRoutes, FooterCollector.Hearer {
    @Override
    public void add(int leader, byte[] shred) {}

    @Override
    public int doWork() {
      return 0;
    }

    @Override
    public boolean isDone() {
      return true;
    }

    @Override
    public void close() {}

    @Override
    public void finalized(Finality finality) {}

    @Override
    public void parentReady(long slot, BlockRef parent) {}

    @Override
    public void skipped(long slot) {}

    @Override
    public void notarized(Certificate certificate) {}
  }

  private WindowLeaders leaders() {
    LocalnetOptions options = LocalnetOptions.DEFAULT.withNodes(2).withTransactionsPerSecond(0);
    var chain = new RecentBlocks(cluster.genesis());
    var leaderPools = new LeaderPools(2, chain);
    EngineFactory engines = new MemoryNetwork(1)::engine;
    var faults = new FaultSchedule(2, List.of());
    var context =
        new LocalnetContext(
            cluster,
            options,
            engines,
            new FaultyNetwork(engines, faults, options),
            faults,
            leaderPools,
            chain,
            new ChainView(cluster.genesis(), Map.of()),
            new BlockFeed(),
            event -> produced.add(event.slot()),
            clock::get,
            () -> 1);
    var adaptiveTimeout = new AdaptiveTimeout(options.slotNs());
    var footerCollector = new FooterCollector(new Discard());
    return new WindowLeaders(
        context,
        new BlockBuilder(cluster, options, genesis, leaderPools, Optional.empty(), chain),
        new Discard(),
        List.of(footerCollector, footerCollector),
        ready,
        genesis,
        adaptiveTimeout);
  }

  @Test
  void aLateParentReadyDoesNotMakeALeaderEquivocate() {
    WindowLeaders leaders = leaders();
    leaders.start();
    for (long slot : new long[] {4, 4, 1, 8}) {
      ready.add(new WindowLeaders.Ready(cluster.leaderOf(slot), slot, genesis.block()));
      for (int i = 0; i < 300; i++) {
        int _ = leaders.doWork();
        clock.addAndGet(10_000_000);
      }
    }
    assertEquals(LongStream.range(4, 12).boxed().toList(), produced);
  }
}
