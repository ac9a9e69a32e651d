package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.cache.CacheEvent;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.cache.CacheOptions;
import org.vexor.quic.cache.Connector;
import org.vexor.quic.path.RouteDecision;
import org.vexor.quic.path.RoutedConnection;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.server.TpuServer;

/// Tests that a sender's connection can be replaced by one on a better route without loss.
final class RouteChangeTest {
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofMillis(100);

  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  /// A connector that offers a replacement connection on the first three calls of [#better].
  private static final class SwitchingConnector implements Connector {
    private final LeaderPaths paths;
    private final AtomicInteger remainingSwitches = new AtomicInteger(3);

    private SwitchingConnector(LeaderPaths paths) {
      this.paths = paths;
    }

    @Override
    public CompletionStage<RoutedConnection> connect(ConnectRequest request) {
      return paths.connect(request);
    }

    @Override
    public Optional<CompletionStage<RoutedConnection>> better(
        RouteDecision currentRoute, ConnectRequest request) {
      return remainingSwitches.getAndDecrement() > 0
          ? Optional.of(connect(request))
          : Optional.empty();
    }
  }

  @Test
  void nothingIsLostOrSentTwiceWhenTheRouteChanges() {
    TpuServer server = lab.server();
    try (LeaderPaths paths = LeaderPaths.direct(lab.loops(), TpuLab.anyPort(), 1, lab.clientKey);
        QuicSender sender =
            QuicSender.start(
                new SwitchingConnector(paths),
                SenderOptions.DEFAULT.withCache(
                    new CacheOptions(CacheOptions.DEFAULT.capacity(), KEEP_ALIVE_INTERVAL)),
                paths.timer(),
                new SplittableRandom(1),
                CacheObserver.NONE)) {
      int submitted = 0;
      while (sender.connections().count(CacheEvent.REPLACED) < 3) {
        submitted++;
        lab.send(sender, lab.transfer(lab.target(server)));
        int submittedSoFar = submitted;
        TpuLab.await(
            "fewer than 100 transactions to be undelivered",
            () -> lab.events.acknowledged.get() > submittedSoFar - 100);
      }
      int submittedTotal = submitted;
      TpuLab.await(
          "the delivery of all transactions",
          () -> lab.events.acknowledged.get() == submittedTotal);
      assertEquals(submittedTotal, lab.received.count.get());
      assertTrue(
          lab.events.lost.isEmpty(),
          () ->
              "attempts were lost: " + lab.events.lost + " " + List.copyOf(lab.events.lossDetails));
    }
  }
}
