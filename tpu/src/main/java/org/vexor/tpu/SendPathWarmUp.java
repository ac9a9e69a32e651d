package org.vexor.tpu;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.ComputeBudgetProgram;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.LeaderSource;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.send.LeaderPaths;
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

  /// In this round, a program builds and signs the transactions.
  private static final int SIGNING_ROUND = 7;

  /// The transactions per block, after which they end and leave the pool.
  private static final int BLOCK_SIZE = 64;

  private static final int STREAM_LIMIT = 16;

  private static final int[] INSTRUCTION_SIZES = {200, 500, 850, 1_050};
  private static final int POOL_SIZE = 4_096;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int UNLIMITED_RATE = 10_000_000;

  /// The pause after each submission that follows the initial burst. It is repeated until the
  /// transaction has arrived. It lets the event loop go idle, so that the next submission also
  /// exercises the wake-up path.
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
      SendDriver driver = driver(round, paths, leaders);
      try (SendTransactionService service = driver.service()) {
        var sender = new ClusterSender(Optional.empty(), service, Optional.empty());
        List<Signature> block = new ArrayList<>();
        for (int i = 0; i < TRANSACTIONS_PER_ROUND[round] && !shouldStop.getAsBoolean(); i++) {
          block.add(round == SIGNING_ROUND ? signAndSend(sender, identity, i) : submit(service, i));
          while (i >= BURST_SIZE && delivered.sum() <= i && !shouldStop.getAsBoolean()) {
            LockSupport.parkNanos(PAUSE_NS);
            int _ = driver.doWork();
          }
          if (i >= BURST_SIZE && i % BLOCK_SIZE == 0) {
            long slot = i / BLOCK_SIZE;
            driver.complete(slot, slot - 1, Optional.empty(), List.copyOf(block));
            block.clear();
          }
        }
      }
    }
    return delivered.sum();
  }

  private static Signature signAndSend(ClusterSender sender, Keypair identity, int index) {
    var payer = TransactionSigner.of(identity);
    var message =
        new MessageBuilder(payer.pubkey())
            .add(ComputeBudgetProgram.setComputeUnitLimit(index))
            .add(ComputeBudgetProgram.setComputeUnitPrice(index))
            .add(SystemProgram.transfer(payer.pubkey(), Pubkey.ZERO, index));
    Transaction transaction =
        Transaction.sign(
            index % 2 == 0 ? message.buildLegacy(Hash.ZERO) : message.buildV0(Hash.ZERO),
            List.of(payer));
    var _ = sender.sendAndConfirm(transaction);
    return transaction.signatures().getFirst();
  }

  /// Submits an unsigned transaction, as the RPC proxy does. The requests vary, so that both
  /// outcomes of the conditionals on them occur.
  private static Signature submit(SendTransactionService service, int index) {
    var signature = Signature.of(ByteBuffer.allocate(Signature.LENGTH).putInt(index).array());
    var payer = Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putInt(1 + index % 5).array());
    var data = Octets.of(new byte[INSTRUCTION_SIZES[index % INSTRUCTION_SIZES.length]]);
    var message = new MessageBuilder(payer).add(new Instruction(Pubkey.ZERO, List.of(), data));
    byte[] bytes =
        new Transaction(List.of(signature), message.buildLegacy(Hash.ZERO)).toByteArray();
    var _ =
        service.submitUnawaited(
            service
                .newRequest(signature, bytes)
                .withRetries(index % 3 == 0 ? 0 : SendRequest.ANY)
                .withClient(Optional.of(InetAddress.getLoopbackAddress())));
    return signature;
  }

  /// Returns a driver for this round. The three cases look identical on purpose: each lambda
  /// expression has its own class, so the call sites see three different classes. With only one or
  /// two, C2 would inline the callbacks, and would discard the compiled code when the application
  /// later passes its own.
  private static SendDriver driver(int round, LeaderPaths paths, List<TpuTarget> leaders) {
    return switch (round % 3) {
      case 0 -> driver(paths, System::nanoTime, () -> leaders, (_, _, _) -> {});
      case 1 -> driver(paths, System::nanoTime, () -> leaders, (_, _, _) -> {});
      default -> driver(paths, System::nanoTime, () -> leaders, (_, _, _) -> {});
    };
  }

  private static SendDriver driver(
      LeaderPaths paths, LongSupplier clockNs, LeaderSource leaders, HistoryListener listener) {
    var cluster =
        new ClusterSources(
            clockNs,
            _ -> Optional.empty(),
            _ -> Optional.empty(),
            () -> 1,
            /* receivesBlocks= */ true,
            Optional.empty(),
            Optional.of(leaders));
    var senders = SendTransactionService.SenderFactory.quic(paths, paths.timer());
    return new SendDriver(cluster, senders, SendOptions.DEFAULT, listener, POOL_SIZE);
  }
}
