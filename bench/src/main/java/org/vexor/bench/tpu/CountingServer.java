package org.vexor.bench.tpu;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// A TPU server without rate limits. Like Agave's streamer, it passes each transaction through a
/// bounded lock-free queue to a second thread, which counts it.
final class CountingServer {
  private static final int UNLIMITED = 100_000;
  private static final int UNLIMITED_RATE = 10_000_000;
  private static final int QUEUE_CAPACITY = 65_536;
  private static final int YIELDS = 4;

  private final Queue<byte[]> queue = new MpscAtomicArrayQueue<>(QUEUE_CAPACITY);
  private final LongAdder received = new LongAdder();
  private final Thread consumer =
      Thread.ofPlatform().daemon().name("consumer").unstarted(this::consume);
  private volatile boolean consumerParked;

  private record SoleStaker(Pubkey client) implements Stakes {
    @Override
    public long of(Pubkey identity) {
      return identity.equals(client) ? total() : 0;
    }

    @Override
    public long total() {
      return 1_000_000_000;
    }
  }

  private CountingServer() {}

  /// Prints the totals once a second, until the process is killed. A client with the server's
  /// identity has all the stake.
  static void run(PortLoops loops, int port, Keypair identity) throws InterruptedException {
    var counting = new CountingServer();
    counting.consumer.start();
    TpuServer server =
        TpuServer.start(
            loops,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            1,
            identity,
            ServerLimits.DEFAULT
                .withConnectionsPerPeer(UNLIMITED, UNLIMITED)
                .withNewConnections(UNLIMITED_RATE, UNLIMITED)
                .withRates(UNLIMITED_RATE, UNLIMITED),
            new SoleStaker(identity.publicKey()),
            (transaction, _) -> {
              var copy = new byte[transaction.remaining()];
              transaction.get(copy);
              counting.enqueue(copy);
            });
    while (true) {
      System.out.printf(
          "{\"total_transactions\":%d,\"open_connections\":%d}%n",
          counting.received.sum(), server.connections());
      TimeUnit.SECONDS.sleep(1);
    }
  }

  private void enqueue(byte[] transaction) {
    if (queue.offer(transaction) && consumerParked) {
      consumerParked = false;
      LockSupport.unpark(consumer);
    }
  }

  /// Yields before it parks, as the receiver of Agave's crossbeam channel does.
  @SuppressWarnings("ThreadPriorityCheck")
  private void consume() {
    while (true) {
      while (queue.poll() != null) {
        received.increment();
      }
      for (int i = 0; i < YIELDS && queue.isEmpty(); i++) {
        Thread.yield();
      }
      consumerParked = true;
      if (queue.isEmpty()) {
        LockSupport.park();
      }
      consumerParked = false;
    }
  }
}
