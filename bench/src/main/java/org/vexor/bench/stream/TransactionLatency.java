package org.vexor.bench.stream;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.vexor.bench.process.Commands;
import org.vexor.bench.process.MachineStalls;
import org.vexor.packet.Endpoint;

/// Sends the same shreds to several receivers in turn, and measures when each has a transaction:
/// `ROUNDS COLUMN,INTERFACE,PORT,PID...`. A process takes shreds on its UDP port, and serves its
/// interfaces on the next TCP port. Prints lines for `bench/table.py`.
public final class TransactionLatency {
  private static final List<Arrival> ARRIVALS = List.of(Arrival.DIRECT, Arrival.HEAVY_LOSS);
  private static final double PERIOD_SECONDS = 1.5;
  private static final int WARM_UP_TURNS = 12;
  private static final int WARM_UP_SPEED = 8;

  /// How long a process has after it was continued, and for the last shreds of a period.
  private static final Duration SETTLE = Duration.ofMillis(100);

  private enum Interface {
    SOCKET("at the client's socket"),
    GRPC("at a grpc-java client"),
    PROCESS("in process");

    final String label;

    Interface(String label) {
      this.label = label;
    }

    Receiver open(InetSocketAddress address) throws IOException, InterruptedException {
      return switch (this) {
        case SOCKET -> new SocketReceiver(address);
        case GRPC -> Receiver.ofGrpcJava(address);
        case PROCESS -> Receiver.ofProcess(address);
      };
    }
  }

  private record Variant(String column, Interface endsAt, int port, String pid) {
    static Variant parse(String text) {
      String[] parts = text.split(",", -1);
      return new Variant(
          parts[0], Interface.valueOf(parts[1]), Integer.parseInt(parts[2]), parts[3]);
    }
  }

  /// @param latenciesNs of the delivered transactions, in ascending order
  private record Result(Period period, List<Long> latenciesNs) {}

  private final MixedBlocks blocks = MixedBlocks.withLongBatches();
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Period> periods = new ArrayList<>();

  /// The number of periods that each process has received, since it needs consecutive slots.
  private final Map<String, Integer> periodsByPid = new HashMap<>();

  private final ExecutorService sender;

  private TransactionLatency(ExecutorService sender) {
    this.sender = sender;
  }

  /// Runs once.
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    List<Variant> variants = Stream.of(arguments).skip(1).map(Variant::parse).toList();
    for (Variant variant : variants) {
      Commands.run("kill", "-STOP", variant.pid());
    }
    try (ExecutorService sender = Executors.newSingleThreadExecutor()) {
      boolean _ = sender.submit(() -> MachineStalls.setRealTime(1)).get();
      var bench = new TransactionLatency(sender);
      for (int turn = 0; turn < WARM_UP_TURNS; turn++) {
        for (Variant variant : variants) {
          var _ = bench.takeTurn(variant, WARM_UP_SPEED);
        }
      }
      for (int round = 0; round < Integer.parseInt(arguments[0]); round++) {
        for (Variant variant : variants) {
          for (Result result : bench.takeTurn(variant, 1)) {
            print(variant, result);
          }
        }
      }
    }
  }

  /// Sends a period of each arrival pattern, while the other processes are stopped.
  private List<Result> takeTurn(Variant variant, int speed)
      throws IOException, InterruptedException, ExecutionException {
    int end = periodsByPid.merge(variant.pid(), ARRIVALS.size(), Integer::sum);
    while (periods.size() < end) {
      Arrival arrival = ARRIVALS.get(periods.size() % ARRIVALS.size());
      periods.add(Period.next(blocks, arrival, PERIOD_SECONDS, random));
    }
    List<Result> results = new ArrayList<>();
    Commands.run("kill", "-CONT", variant.pid());
    try (var shreds = DatagramChannel.open()) {
      shreds.connect(Endpoint.loopback(variant.port()).toSocketAddress());
      for (Period period : periods.subList(end - ARRIVALS.size(), end)) {
        Receiver receiver =
            variant.endsAt().open(Endpoint.loopback(variant.port() + 1).toSocketAddress());
        Thread.sleep(SETTLE.dividedBy(speed));
        long[] sentNs = sender.submit(() -> period.send(shreds, speed)).get();
        Thread.sleep(SETTLE.dividedBy(speed));
        results.add(new Result(period, latenciesNs(period.availableNs(sentNs), receiver.finish())));
      }
    }
    Commands.run("kill", "-STOP", variant.pid());
    return results;
  }

  /// Counts the first receipt of each transaction, and ignores those of earlier periods.
  private static List<Long> latenciesNs(Map<Long, long[]> availableNs, List<Receipt> receipts) {
    Map<Long, Long> byTransaction = new HashMap<>();
    for (Receipt receipt : receipts) {
      long[] block = availableNs.get(receipt.slot());
      if (block != null) {
        byTransaction.merge(
            receipt.slot() * block.length + receipt.index(),
            receipt.timeNs() - block[receipt.index()],
            Math::min);
      }
    }
    return byTransaction.values().stream().sorted().toList();
  }

  private static void print(Variant variant, Result result) throws IOException {
    String row = result.period().arrival().label + ", " + variant.endsAt().label + ": ";
    List<Long> sorted = result.latenciesNs();
    if (sorted.isEmpty()) {
      throw new IOException(row + variant.column() + " delivered nothing");
    }
    String line = row.replace("%", "%%") + "%s\t" + variant.column() + "\t%.2f%n";
    System.out.printf(Locale.ROOT, line, "p50 µs", sorted.get(sorted.size() / 2) / 1e3);
    System.out.printf(Locale.ROOT, line, "p99 µs", sorted.get(sorted.size() * 99 / 100) / 1e3);
    System.out.printf(
        Locale.ROOT, line, "delivered, %", 100.0 * sorted.size() / result.period().transactions());
    // A decoder that guesses where a batch starts can be earlier than a correct one.
    long early = sorted.stream().filter(ns -> ns < 0).count();
    System.out.printf(
        Locale.ROOT, line, "before it was available, %", 100.0 * early / sorted.size());
  }
}
