package org.vexor.bench.tpu;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.WellKnownPrograms;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.TpuTarget;

/// Submits transactions of mainnet's sizes on an open connection, and prints their submission
/// times. `bench/tpu-delivery.py` compares them with the times at the wire.
final class DeliveryTimes {

  private static final long SETTLE_SECONDS = 2;

  /// The size of a transaction without the data of its one instruction.
  private static final int OVERHEAD_BYTES = 170;

  private DeliveryTimes() {}

  /// Submits through a service, which also records and tracks each transaction.
  static void print(LeaderPaths paths, TpuTarget target, int count, long gapNs)
      throws InterruptedException {
    List<TpuTarget> targets = List.of(target);
    var cluster =
        new ClusterSources(
            System::nanoTime,
            _ -> Optional.empty(),
            _ -> Optional.empty(),
            () -> -1,
            /* receivesBlocks= */ true,
            Optional.empty(),
            Optional.of(() -> targets));
    var senders = SendTransactionService.SenderFactory.quic(paths, paths.timer());
    SendTransactionService sender =
        new SendDriver(cluster, senders, SendOptions.DEFAULT, HistoryListener.NONE, 2 * count + 2)
            .service();
    var mix = new TransactionMix();
    List<SendRequest> requests = Stream.generate(() -> request(mix)).limit(count).toList();
    // Agave's client needs this transaction to connect, so both send it.
    var _ = sender.submit(request(mix));
    long[] submittedNs = new long[count];
    long _ = epochNs();
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
    for (int i = 0; i < count; i++) {
      LockSupport.parkNanos(gapNs);
      submittedNs[i] = epochNs();
      var _ = sender.submit(requests.get(i));
    }
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
    System.out.println("{\"submitted_ns\":" + Arrays.toString(submittedNs) + "}");
  }

  private static SendRequest request(TransactionMix mix) {
    Signature signature = mix.uniqueSignature();
    var data = Octets.of(new byte[mix.next().length - OVERHEAD_BYTES]);
    var message =
        new MessageBuilder(Pubkey.of(signature.bytes(), 0))
            .add(new Instruction(WellKnownPrograms.COMPUTE_BUDGET, List.of(), data))
            .buildLegacy(Hash.ZERO);
    byte[] bytes = new Transaction(List.of(signature), message).toByteArray();
    return SendRequest.of(signature, bytes, SendRequest.NO_LIMIT);
  }

  private static long epochNs() {
    return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
  }
}
