package org.vexor.bench.tpu;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Submits transactions of mainnet's sizes on an open connection, and prints their submission
/// times. `bench/tpu-delivery.py` compares them with the times at the wire.
final class DeliveryTimes {

  private static final long SETTLE_SECONDS = 2;

  private DeliveryTimes() {}

  /// The listener of a node's sender.
  static TransactionHistory history() {
    return new TransactionHistory(
        1_024, System::nanoTime, () -> 0, _ -> Optional.empty(), (_, _, _) -> {});
  }

  static void print(TransactionSender sender, TpuTarget target, int count, long gapNs)
      throws InterruptedException {
    var mix = new TransactionMix();
    var requests = new ArrayList<SendRequest>();
    for (int i = 0; i < count; i++) {
      requests.add(request(target, mix));
    }
    // Agave's client needs this transaction to connect, so both send it.
    var _ = sender.submit(request(target, mix));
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

  private static SendRequest request(TpuTarget target, TransactionMix mix) {
    return SendRequest.of(mix.uniqueSignature(), mix.next(), SendRequest.NO_LIMIT)
        .withTargets(List.of(target));
  }

  private static long epochNs() {
    return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
  }
}
