package org.vexor.tpu;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.quic.cache.CacheEvent;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.path.Timer;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.LeaderSource;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendListener;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.StopReason;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;
import org.vexor.tpu.server.TransactionOrigin;
import org.vexor.tpu.server.TransactionReceiver;

/// A test fixture that creates TPU senders and servers on loopback. [#close] closes all of them.
public final class TpuLab implements AutoCloseable {

  public final Keypair clientKey = Keypair.generate();
  public final Keypair serverKey = Keypair.generate();
  public final Events events = new Events();
  public final Received received = new Received();

  private final Ed25519Signer payer = new Ed25519Signer(Keypair.generate());
  private final List<Runnable> closeActions = new ArrayList<>();
  private long transferCount;

  /// Records a sender's events.
  public static final class Events implements SendListener {
    public final AtomicInteger queued = new AtomicInteger();
    public final AtomicInteger sent = new AtomicInteger();
    public final AtomicInteger acknowledged = new AtomicInteger();

    /// The number of failed attempts for each reason.
    public final Map<LossReason, AtomicInteger> lost = new ConcurrentHashMap<>();

    public final Queue<String> lossDetails = new ConcurrentLinkedQueue<>();

    /// How each transaction ended.
    public final Map<Signature, StopReason> ended = new ConcurrentHashMap<>();

    @Override
    public void queued(Signature signature, TpuTarget target) {
      queued.incrementAndGet();
    }

    @Override
    public void sent(Signature signature, TpuTarget target, long queueTimeNs) {
      sent.incrementAndGet();
    }

    @Override
    public void acknowledged(Signature signature, TpuTarget target, long latencyNs) {
      acknowledged.incrementAndGet();
    }

    @Override
    public void lost(Signature signature, TpuTarget target, LossReason reason, String detail) {
      // Count last: tests wait for the count, and then read the detail.
      lossDetails.add(detail);
      lost.computeIfAbsent(reason, _ -> new AtomicInteger()).incrementAndGet();
    }

    @Override
    public void ended(Signature signature, StopReason stopReason) {
      if (ended.put(signature, stopReason) != null) {
        throw new AssertionError(signature + " ended twice");
      }
    }

    public int losses(LossReason reason) {
      return lost.getOrDefault(reason, new AtomicInteger()).get();
    }

    public long endings(StopReason stopReason) {
      return ended.values().stream().filter(stopReason::equals).count();
    }
  }

  /// Records the transactions that servers receive.
  public static final class Received implements TransactionReceiver {
    /// The distinct transactions, by first signature.
    public final Map<Signature, byte[]> transactions = new ConcurrentHashMap<>();

    /// The number of transactions received, including duplicates.
    public final AtomicInteger count = new AtomicInteger();

    public final Queue<TransactionOrigin> origins = new ConcurrentLinkedQueue<>();

    @Override
    public void received(ByteBuffer transaction, TransactionOrigin origin) {
      byte[] bytes = new byte[transaction.remaining()];
      transaction.get(bytes);
      // The first signature has 64 bytes and follows the one-byte signature count.
      if (bytes.length > 64) {
        transactions.put(Signature.of(bytes, 1), bytes);
      }
      origins.add(origin);
      count.incrementAndGet();
    }
  }

  /// Starts one event loop, which [#close] stops.
  public PortLoops loops() {
    PortLoops loops = PortLoops.start("tpu", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
    closeActions.add(loops::close);
    return loops;
  }

  /// Returns a loopback address with an ephemeral port.
  public static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  /// Starts a server. If `staked` is true, [#clientKey] has all the stake; otherwise no client has
  /// any.
  public TpuServer server(InetSocketAddress bindAddress, ServerLimits limits, boolean staked) {
    TpuServer server =
        TpuServer.start(
            loops(),
            bindAddress,
            1,
            serverKey,
            limits,
            staked ? allStakeFor(clientKey) : Stakes.NONE,
            received);
    closeActions.add(server::close);
    return server;
  }

  /// Starts a server with the default limits, for which [#clientKey] has all the stake.
  public TpuServer server() {
    return server(anyPort(), ServerLimits.DEFAULT, true);
  }

  /// Starts a server that presents `tlsKey`, which need not be the leader's identity key, and
  /// records its transactions in `receiver`. [#clientKey] has all the stake.
  public TpuServer server(Keypair tlsKey, TransactionReceiver receiver) {
    TpuServer server =
        TpuServer.start(
            loops(), anyPort(), 1, tlsKey, ServerLimits.DEFAULT, allStakeFor(clientKey), receiver);
    closeActions.add(server::close);
    return server;
  }

  private static Stakes allStakeFor(Keypair key) {
    return new Stakes() {
      @Override
      public long of(Pubkey identity) {
        return identity.equals(key.publicKey()) ? total() : 0;
      }

      @Override
      public long total() {
        return 1_000_000_000;
      }
    };
  }

  public TpuTarget target(TpuServer server) {
    return new TpuTarget(serverKey.publicKey(), server.localAddress());
  }

  public QuicSender sender(SenderOptions options, LeaderSource leaders) {
    return sender(clientKey, options, leaders);
  }

  public QuicSender sender(Keypair identity, SenderOptions options, LeaderSource leaders) {
    return sender(identity, options, leaders, System::nanoTime, CacheObserver.NONE);
  }

  /// Starts a sender whose clock is frozen until its first connection fails or is closed, so that a
  /// short unreachable timeout cannot expire during a slow handshake.
  public QuicSender senderExpectingRefusal(Keypair identity, SenderOptions options) {
    long startNs = System.nanoTime();
    var isRefused = new AtomicBoolean();
    return sender(
        identity,
        options,
        LeaderSource.NONE,
        () -> isRefused.get() ? System.nanoTime() : startNs,
        (event, _, _) -> {
          if (event == CacheEvent.CONNECT_FAILED || event == CacheEvent.LOST) {
            isRefused.set(true);
          }
        });
  }

  private QuicSender sender(
      Keypair identity,
      SenderOptions options,
      LeaderSource leaders,
      LongSupplier clockNs,
      CacheObserver observer) {
    PortLoops loops = loops();
    LeaderPaths paths = LeaderPaths.direct(loops, anyPort(), 1, identity);
    closeActions.add(paths::close);
    QuicSender sender =
        QuicSender.start(
            paths,
            options,
            leaders,
            events,
            Timer.on(loops.executor(), clockNs),
            new SplittableRandom(1),
            observer);
    closeActions.add(sender::close);
    return sender;
  }

  /// Returns a request to send a new, unique signed transfer to `targets`.
  public SendRequest transfer(TpuTarget... targets) {
    transferCount++;
    var signer =
        new TransactionSigner() {
          @Override
          public Pubkey pubkey() {
            return payer.publicKey();
          }

          @Override
          public Signature sign(byte[] message) {
            return payer.sign(message);
          }
        };
    Transaction transaction =
        Transaction.sign(
            new MessageBuilder(payer.publicKey())
                .add(
                    SystemProgram.transfer(payer.publicKey(), clientKey.publicKey(), transferCount))
                .buildLegacy(Hash.ZERO),
            List.of(signer));
    return SendRequest.of(
            transaction.signatures().getFirst(), transaction.toByteArray(), SendRequest.NO_LIMIT)
        .withTargets(List.of(targets));
  }

  public static void await(String description, BooleanSupplier condition) {
    // Shorter than QUIC's idle timeout, which would end a connection whose close was missed.
    Await.until(Duration.ofSeconds(20), () -> description, condition::getAsBoolean);
  }

  @Override
  public void close() {
    closeActions.reversed().forEach(Runnable::run);
  }
}
