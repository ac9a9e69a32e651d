package org.vexor.tpu;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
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
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.LeaderSource;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendAttempt;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;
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

  /// A transaction, and the leaders that [#send] queues it for.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Transfer(Signature signature, byte[] transaction, List<TpuTarget> targets) {
    public Transfer withSize(int bytes) {
      return new Transfer(signature, new byte[bytes], targets);
    }

    public SendRequest request() {
      return SendRequest.of(signature, transaction, SendRequest.NO_LIMIT);
    }
  }

  /// Records the results of attempts.
  public static final class Events {
    public final AtomicInteger sent = new AtomicInteger();
    public final AtomicInteger acknowledged = new AtomicInteger();

    /// The number of attempts that have ended without an acknowledgement.
    public final AtomicInteger failed = new AtomicInteger();

    /// The number of losses for each reason, including those of attempts that were queued again.
    public final Map<LossReason, AtomicInteger> lost = new ConcurrentHashMap<>();

    public final Queue<String> lossDetails = new ConcurrentLinkedQueue<>();

    public int losses(LossReason reason) {
      return lost.getOrDefault(reason, new AtomicInteger()).get();
    }
  }

  private final class RecordedAttempt extends SendAttempt {
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    RecordedAttempt(Transfer transfer, TpuTarget target) {
      super(target, transfer.transaction, transfer.request().origin(), /* isRetry= */ false);
    }

    @Override
    protected void onSent(long queueTimeNs) {
      events.sent.incrementAndGet();
    }

    @Override
    protected void onRequeued(LossReason reason, String detail) {
      // Count last: tests wait for the count, and then read the detail.
      events.lossDetails.add(detail);
      events.lost.computeIfAbsent(reason, _ -> new AtomicInteger()).incrementAndGet();
    }

    @Override
    protected void onAcknowledged(long latencyNs) {
      end(events.acknowledged);
    }

    @Override
    protected void onLost(LossReason reason, String detail) {
      onRequeued(reason, detail);
      end(events.failed);
    }

    private void end(AtomicInteger counter) {
      assertFalse(hasEnded.getAndSet(true), "an attempt ended twice");
      counter.incrementAndGet();
    }
  }

  /// Queues a transfer for its targets, and records the results in [#events].
  public void send(TransactionSender sender, Transfer transfer) {
    transfer.targets.forEach(target -> sender.send(new RecordedAttempt(transfer, target)));
  }

  /// Starts a service without an RPC node, whose leaders are `targets` or else those of the
  /// schedule.
  public SendDriver driver(
      SendOptions options,
      LongSupplier clockNs,
      LongFunction<Optional<Pubkey>> schedule,
      LeaderContacts contacts,
      Optional<LeaderSource> targets) {
    var driver =
        new SendDriver(
            new ClusterSources(
                clockNs, schedule, contacts, () -> -1, true, Optional.empty(), targets),
            defaults -> sender(defaults.withUnreachableTimeout(Duration.ofSeconds(30))),
            options,
            HistoryListener.NONE,
            64);
    closeActions.add(driver.service()::close);
    return driver;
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

  public QuicSender sender(SenderOptions options) {
    return sender(clientKey, options);
  }

  public QuicSender sender(Keypair identity, SenderOptions options) {
    return sender(identity, options, System::nanoTime, CacheObserver.NONE);
  }

  /// Starts a sender whose clock is frozen until its first connection fails or is closed, so that a
  /// short unreachable timeout cannot expire during a slow handshake.
  public QuicSender senderExpectingRefusal(Keypair identity, SenderOptions options) {
    long startNs = System.nanoTime();
    var isRefused = new AtomicBoolean();
    return sender(
        identity,
        options,
        () -> isRefused.get() ? System.nanoTime() : startNs,
        (event, _, _) -> {
          if (event == CacheEvent.CONNECT_FAILED || event == CacheEvent.LOST) {
            isRefused.set(true);
          }
        });
  }

  private QuicSender sender(
      Keypair identity, SenderOptions options, LongSupplier clockNs, CacheObserver observer) {
    PortLoops loops = loops();
    LeaderPaths paths = LeaderPaths.direct(loops, anyPort(), 1, identity);
    closeActions.add(paths::close);
    QuicSender sender =
        QuicSender.start(
            paths, options, Timer.on(loops.executor(), clockNs), new SplittableRandom(1), observer);
    closeActions.add(sender::close);
    return sender;
  }

  /// Returns a new, unique signed transfer for `targets`.
  public Transfer transfer(TpuTarget... targets) {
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
    return new Transfer(
        transaction.signatures().getFirst(), transaction.toByteArray(), List.of(targets));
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
