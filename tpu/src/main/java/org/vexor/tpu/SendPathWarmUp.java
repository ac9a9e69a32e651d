package org.vexor.tpu;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.ComputeBudgetProgram;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.LeaderSource;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Makes the JIT compiler compile the send path before the first real transaction. A sender with
/// little traffic would otherwise run interpreted code for hours.
///
/// The warm-up sends dummy transactions with a throwaway identity to a temporary server on
/// loopback. It uses real sockets and not an in-memory network, because the code that makes the
/// system calls is the slowest part while it is interpreted.
@API(status = API.Status.STABLE)
public final class SendPathWarmUp {
  /// The number of dummy transactions in each round. Every round has its own sender and server.
  ///
  /// The optimizing JIT compiler (C2) compiles a method after 5,000 to 15,000 calls. It leaves out
  /// branches that have never run, and discards the compiled code when such a branch is taken
  /// later. The short rounds therefore come first, so that the branches for opening and closing
  /// connections have already run when C2 compiles the methods.
  private static final int[] TRANSACTIONS_PER_ROUND = {
    400, 400, 400, 400, 400, 400, 3_000, 6_000, 6_000, 6_000
  };

  /// The number of transactions that are submitted without a pause at the start of each round. It
  /// exceeds the server's [#STREAM_LIMIT], so that the code that waits for stream credit runs too.
  private static final int BURST_SIZE = 64;

  /// The round that begins with the path of a program: from building a transaction to the pool.
  private static final int SIGNING_ROUND = 0;

  private static final int SIGNED_TRANSACTIONS = 6_000;

  private static final int STREAM_LIMIT = 16;

  private static final int[] TRANSACTION_SIZES = {360, 680, 1_040, 1_232};
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int UNLIMITED_RATE = 10_000_000;

  /// The minimum pause after each submission that follows the initial burst. The pause is repeated
  /// until the transaction has arrived. It lets the event loop go idle, so that the next submission
  /// also exercises the wake-up path.
  private static final long PAUSE_NS = 50_000;

  private SendPathWarmUp() {}

  /// Runs the warm-up, which normally blocks for a few seconds, and stops sending after 30 s. Call
  /// it once per process, on any thread.
  ///
  /// @param cancelled returns true to end the warm-up early
  /// @return the number of transactions that were delivered
  /// @throws IllegalStateException if loopback cannot be bound
  public static long run(BooleanSupplier cancelled) {
    long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    BooleanSupplier shouldStop =
        () -> cancelled.getAsBoolean() || System.nanoTime() - deadlineNs > 0;
    long delivered = 0;
    for (int round = 0;
        round < TRANSACTIONS_PER_ROUND.length && !shouldStop.getAsBoolean();
        round++) {
      delivered += runRound(round, shouldStop);
    }
    return delivered;
  }

  /// Starts a server and a sender, sends one round of transactions, and returns how many arrived.
  private static long runRound(int round, BooleanSupplier shouldStop) {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Keypair identity = Keypair.generate();
    var delivered = new LongAdder();
    ServerLimits limits =
        ServerLimits.DEFAULT.withRates(UNLIMITED_RATE, UNLIMITED_RATE).withStreams(STREAM_LIMIT);
    try (PortLoops loops =
            PortLoops.start("tpu-warm-up", 1, () -> PacketEngines.local(EngineOptions.ETHERNET));
        TpuServer server =
            TpuServer.start(
                loops,
                loopback,
                1,
                identity,
                limits,
                Stakes.NONE,
                (_, _) -> delivered.increment());
        LeaderPaths paths = LeaderPaths.direct(loops, loopback, 1, identity)) {
      List<TpuTarget> leaders = List.of(new TpuTarget(identity.publicKey(), server.localAddress()));
      if (round == SIGNING_ROUND) {
        signAndSend(identity, paths, leaders, shouldStop);
        delivered.reset();
      }
      TransactionHistory history = history(round);
      // Vary the options and the requests, so that both outcomes of the sender's conditionals on
      // them occur.
      boolean isResendEnabled = round % 2 == 0;
      try (QuicSender sender =
          QuicSender.start(
              paths,
              isResendEnabled
                  ? SenderOptions.DEFAULT
                  : SenderOptions.DEFAULT.withRetryInterval(Duration.ZERO),
              leaderSource(leaders, round),
              history,
              paths.timer(),
              new SplittableRandom(),
              CacheObserver.NONE)) {
        for (int i = 0; i < TRANSACTIONS_PER_ROUND[round] && !shouldStop.getAsBoolean(); i++) {
          SendRequest request =
              SendRequest.of(
                  signature(i),
                  new byte[TRANSACTION_SIZES[i % TRANSACTION_SIZES.length]],
                  SendRequest.NO_LIMIT);
          if (i % 8 != 0) {
            boolean _ = history.accepted(request.signature());
          }
          var _ = sender.submit(i % 3 == 0 ? request.withTargets(leaders) : request);
          if (i >= BURST_SIZE) {
            do {
              LockSupport.parkNanos(PAUSE_NS);
            } while (delivered.sum() <= i && !shouldStop.getAsBoolean());
            // Report an earlier transaction as landed, so that the sender stops tracking it.
            boolean _ = sender.landed(signature(i - BURST_SIZE));
          }
        }
      }
    }
    return delivered.sum();
  }

  private static void signAndSend(
      Keypair identity, LeaderPaths paths, List<TpuTarget> leaders, BooleanSupplier shouldStop) {
    var cluster =
        new ClusterSources(
            System::nanoTime,
            _ -> Optional.empty(),
            _ -> Optional.empty(),
            () -> -1,
            /* receivesBlocks= */ true,
            Optional.empty(),
            Optional.of(() -> leaders));
    var driver =
        new SendDriver(
            cluster,
            SendTransactionService.SenderFactory.quic(paths, paths.timer()),
            SendOptions.DEFAULT.withMaxRetries(0),
            HistoryListener.NONE,
            SIGNED_TRANSACTIONS);
    try (SendTransactionService service = driver.service()) {
      var sender = new ClusterSender(Optional.empty(), service, Optional.empty());
      var payer = TransactionSigner.of(identity);
      for (int i = 0; i < SIGNED_TRANSACTIONS && !shouldStop.getAsBoolean(); i++) {
        var message =
            new MessageBuilder(payer.pubkey())
                .add(ComputeBudgetProgram.setComputeUnitLimit(i))
                .add(ComputeBudgetProgram.setComputeUnitPrice(i))
                .add(SystemProgram.transfer(payer.pubkey(), Pubkey.ZERO, i));
        var _ =
            sender.sendAndConfirm(
                Transaction.sign(
                    i % 2 == 0 ? message.buildLegacy(Hash.ZERO) : message.buildV0(Hash.ZERO),
                    List.of(payer)));
      }
    }
  }

  /// Returns a history for this round. The three cases look identical on purpose: each lambda
  /// expression has its own class, so the history's call sites see three different classes. With
  /// only one or two, C2 would inline the callbacks, and would discard the compiled code when the
  /// application later passes its own.
  private static TransactionHistory history(int round) {
    return switch (round % 3) {
      case 0 -> history(System::nanoTime, () -> 0, (_, _, _) -> {});
      case 1 -> history(System::nanoTime, () -> 0, (_, _, _) -> {});
      default -> history(System::nanoTime, () -> 0, (_, _, _) -> {});
    };
  }

  private static TransactionHistory history(
      LongSupplier clockNs, LongSupplier currentSlot, HistoryListener listener) {
    return new TransactionHistory(1_024, clockNs, currentSlot, _ -> Optional.empty(), listener);
  }

  /// Returns one of three classes. The sender asks its source before each write, and code that was
  /// compiled for a single class would be discarded at the first real transaction.
  private static LeaderSource leaderSource(List<TpuTarget> leaders, int round) {
    return switch (round % 3) {
      case 0 -> () -> leaders;
      case 1 -> () -> leaders;
      default -> () -> leaders;
    };
  }

  private static Signature signature(int index) {
    return Signature.of(ByteBuffer.allocate(Signature.LENGTH).putInt(index).array());
  }
}
