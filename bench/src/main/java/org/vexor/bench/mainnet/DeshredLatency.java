package org.vexor.bench.mainnet;

import com.google.common.collect.Range;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.vexor.bench.process.MachineStalls;
import org.vexor.bench.process.Pause;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.serve.stream.grpc.GrpcClient;

/// Measures, over the steady state, the time from the shred that makes a transaction available to
/// its arrival at a `SubscribeDeshred` client. Not thread-safe.
final class DeshredLatency implements AutoCloseable {
  private static final double MAX_PAUSED_PERCENT = 0.05;

  private final Timeline timeline;
  private final Verdict verdict;
  private final List<Block> blocks;
  private final SentShreds sent;
  private final Map<Long, AtomicLongArray> receivedNsBySlot = new HashMap<>();
  private final MachineStalls machine = new MachineStalls();
  private @Nullable GrpcClient client;

  DeshredLatency(Chain chain, Timeline timeline, Network network, Verdict verdict) {
    this.timeline = timeline;
    this.verdict = verdict;
    blocks =
        chain.finalized().values().stream()
            .filter(block -> timeline.steady.contains(timeline.startOf(block.slot())))
            .toList();
    blocks.forEach(
        block -> receivedNsBySlot.put(block.slot(), new AtomicLongArray(block.transactions())));
    sent = new SentShreds(blocks);
    network.beforeSending(datagram -> sent.add(datagram, System.nanoTime()));
  }

  /// Subscribes, unless it has done so before.
  void subscribe(InetSocketAddress node) {
    if (client == null) {
      var request =
          SubscribeDeshredRequest.newBuilder()
              .setPing(SubscribeRequestPing.getDefaultInstance())
              .putDeshredTransactions(
                  "all", SubscribeRequestFilterDeshredTransactions.getDefaultInstance());
      client = new GrpcClient(node);
      var _ =
          client.subscribe(GeyserGrpc.getSubscribeDeshredMethod(), request.build(), this::accept);
    }
  }

  private void accept(SubscribeUpdateDeshred update) {
    long nowNs = System.nanoTime();
    var transaction = update.getDeshredTransaction();
    AtomicLongArray receivedNs = receivedNsBySlot.get(transaction.getSlot());
    if (update.hasPong()) {
      boolean _ =
          MachineStalls.setRealTime(1); // so that the client does not wait for the simulator
    } else if (receivedNs != null) {
      int index =
          transaction
              .getTransaction()
              .getSignature()
              .asReadOnlyByteBuffer()
              .slice()
              .getInt(TransactionMix.INDEX_OFFSET);
      if (index < receivedNs.length()) {
        receivedNs.compareAndSet(index, 0, nowNs);
      }
    }
  }

  void report(List<Pause> nodePauses, List<Pause> simulatorPauses) {
    LongSummaryStatistics paused = inSteadyState(nodePauses);
    verdict.target(
        "JVM pauses",
        describe(paused),
        "<= " + MAX_PAUSED_PERCENT + " %",
        percent(paused) <= MAX_PAUSED_PERCENT);
    List<Range<Long>> deliveries = Pause.omit(deliveries(), simulatorPauses);
    Verdict.line("latency", describe(deliveries));
    machine
        .stalls()
        .ifPresent(
            stalls -> {
              Verdict.line(
                  "stalls", describe(inSteadyState(stalls)) + ", of the machine or the simulator");
              Verdict.line("without stalls", describe(Pause.omit(deliveries, stalls)));
            });
  }

  /// The period from each transaction's availability to its arrival.
  private List<Range<Long>> deliveries() {
    List<Range<Long>> deliveries = new ArrayList<>();
    for (Block block : blocks) {
      long[] availableNs = sent.availableNs(block);
      AtomicLongArray receivedNs = Objects.requireNonNull(receivedNsBySlot.get(block.slot()));
      for (int i = 0; i < availableNs.length; i++) {
        if (receivedNs.get(i) < availableNs[i]) {
          verdict.fail(
              "deshred: transaction missing, or before its shreds", block.slot() + "/" + i);
        } else {
          deliveries.add(Range.closed(availableNs[i], receivedNs.get(i)));
        }
      }
    }
    return deliveries;
  }

  private LongSummaryStatistics inSteadyState(List<Pause> pauses) {
    return pauses.stream()
        .filter(pause -> timeline.steady.contains(timeline.msAt(pause.toNs())))
        .mapToLong(Pause::lengthNs)
        .summaryStatistics();
  }

  private double percent(LongSummaryStatistics pausesNs) {
    return pausesNs.getSum() / 1e4 / (timeline.steady.toMs() - timeline.steady.fromMs());
  }

  private String describe(LongSummaryStatistics pausesNs) {
    return "%.3f %% of the time: %d, the longest %.2f ms"
        .formatted(percent(pausesNs), pausesNs.getCount(), Math.max(0, pausesNs.getMax()) / 1e6);
  }

  private static String describe(List<Range<Long>> deliveries) {
    double[] ms =
        deliveries.stream()
            .mapToDouble(delivery -> (delivery.upperEndpoint() - delivery.lowerEndpoint()) / 1e6)
            .sorted()
            .toArray();
    return ms.length == 0
        ? "not measured: no transactions"
        : "p50 %.2f ms, p99 %.2f ms, p99.9 %.2f ms, of %d transactions"
            .formatted(
                ms[ms.length / 2],
                ms[(int) (ms.length * 0.99)],
                ms[(int) (ms.length * 0.999)],
                ms.length);
  }

  @Override
  public void close() {
    machine.close();
    if (client != null) {
      client.close();
    }
  }
}
