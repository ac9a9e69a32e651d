package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.vexor.quic.path.Timer;
import org.vexor.solana.Pubkey;
import org.vexor.tpu.TpuLab;

final class ConnectionFailureTest {
  private final SteppedTimer timer = new SteppedTimer();
  private boolean isRefusing = true;

  /// Runs all scheduled tasks once per second of its clock, whatever their delays.
  private static final class SteppedTimer implements Timer {
    private final List<Runnable> tasks = new ArrayList<>();
    private long nowNs;

    @Override
    public long nowNs() {
      return nowNs;
    }

    @Override
    public void after(Duration delay, Runnable task) {
      tasks.add(task);
    }

    void advance(Duration duration) {
      for (long second = 0; second < duration.toSeconds(); second++) {
        nowNs += Duration.ofSeconds(1).toNanos();
        List<Runnable> due = List.copyOf(tasks);
        tasks.clear();
        due.forEach(Runnable::run);
      }
    }
  }

  @Test
  void forgetsTheFailureOfAConnectionThatIsNoLongerUsed() {
    var lab = new TpuLab();
    var leader =
        new TpuTarget(Pubkey.ZERO, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
    try (QuicSender sender =
        QuicSender.start(
            _ ->
                isRefusing
                    ? CompletableFuture.failedFuture(new IOException("refused"))
                    : new CompletableFuture<>(),
            SenderOptions.DEFAULT.withUnreachableTimeout(Duration.ofSeconds(2)),
            timer,
            new Random(1),
            (_, _, _) -> {})) {
      lab.send(sender, lab.transfer(leader));
      timer.advance(Duration.ofMinutes(4));
      isRefusing = false;
      lab.send(sender, lab.transfer(leader));
      timer.advance(Duration.ofSeconds(4));
    }
    assertEquals(
        List.of("refused", "the handshake has not completed"), List.copyOf(lab.events.lossDetails));
  }
}
