package org.vexor.bench.stream;

import com.google.common.collect.Range;
import io.grpc.Status;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.vexor.base.net.UnixSocketFile;
import org.vexor.bench.process.MachineStalls;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.bench.process.Pause;
import org.vexor.bench.turbine.SyntheticSlots;
import org.vexor.packet.Endpoint;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.solana.Base58;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;

/// Sends blocks to a node and reads them from its streams: `GRPC-ADDRESS TVU-PORT PID RATE WARM-UP
/// SECONDS SUBSCRIBERS FILTERS ACCOUNTS GZIP STALLED REPLAYS`. Prints a JSON line with the latency
/// from the shred that makes a batch recoverable to the subscriber, the node's CPU use and peak
/// memory, and the speed of replaying everything with `from_slot`. With replays, it measures a
/// second period beside them, and prints another line.
public final class StreamLatency {
  private static final int MAX_DATA_SHREDS = 1_024;
  private static final int FORWARD_PORT = 9104;
  private static final int GRPC_PREFIX_BYTES = 5;
  private static final int TIMEOUT_SECONDS = 30;

  private final MixedBlocks blocks = MixedBlocks.withShortBatches();
  private final int rate;
  private final long firstMeasuredSlot;
  private final int warmUpShreds;
  private final int measuredShredsEnd;
  private final int measuredTransactions;
  private final int replays;
  private final AtomicLongArray sentNs;
  private final long[] latencyNs;
  private final long[] availableNs;
  private final MachineStalls machine = new MachineStalls();
  private final CountDownLatch subscribed = new CountDownLatch(1);
  private final CountDownLatch outstanding;
  private final AtomicLong bytesOfSecondPeriod = new AtomicLong();
  private final AtomicLong filteredMissing = new AtomicLong();

  private StreamLatency(int rate, int warmUpSeconds, int seconds, int replays) {
    this.replays = replays;
    this.rate = rate;
    firstMeasuredSlot = blocks.extend(rate * warmUpSeconds);
    warmUpShreds = blocks.shreds.size();
    long endSlot = blocks.extend(rate * seconds);
    measuredShredsEnd = blocks.shreds.size();
    measuredTransactions = (int) (endSlot - firstMeasuredSlot) * MixedBlocks.TRANSACTIONS;
    endSlot = blocks.extend(replays > 0 ? rate * seconds : 0);
    blocks.shuffleSets();
    sentNs = new AtomicLongArray(place(endSlot, 0));
    latencyNs = new long[(int) (endSlot - firstMeasuredSlot) * MixedBlocks.TRANSACTIONS];
    availableNs = new long[latencyNs.length];
    outstanding = new CountDownLatch(latencyNs.length);
  }

  /// Runs once.
  public static void main(String[] arguments) throws IOException, InterruptedException {
    SocketAddress grpc =
        UnixSocketFile.pathOf(arguments[0])
            .<SocketAddress>map(UnixDomainSocketAddress::of)
            .orElseGet(() -> Endpoint.loopback(Integer.parseInt(arguments[0])).toSocketAddress());
    int[] given = Stream.of(arguments).skip(1).mapToInt(Integer::parseInt).toArray();
    var bench = new StreamLatency(given[2], given[3], given[4], given[10]);
    List<GrpcClient> others = new ArrayList<>();
    try (var client = new GrpcClient(grpc);
        // Bound and never read, so that forwarded shreds cause no ICMP errors.
        var _ = DatagramChannel.open().bind(Endpoint.loopback(FORWARD_PORT).toSocketAddress());
        var raw = new RawSubscribers(grpc, given[8], given[9]);
        var tvu = DatagramChannel.open().connect(Endpoint.loopback(given[0]).toSocketAddress())) {
      for (int i = 0; i < given[5]; i++) {
        others.add(new GrpcClient(grpc));
        bench.subscribe(others.getLast(), i, given[5], given[6], given[7]);
      }
      bench.run(grpc, client, tvu, raw, given[1]);
    } finally {
      others.forEach(GrpcClient::close);
      bench.machine.close();
    }
  }

  /// The first filter has this subscriber's share of the fee payers; all other accounts match
  /// nothing.
  private void subscribe(GrpcClient client, int number, int subscribers, int filters, int accounts)
      throws IOException, InterruptedException {
    var random = new SplittableRandom(-1L - number);
    var request = SubscribeRequest.newBuilder().setPing(SubscribeRequestPing.getDefaultInstance());
    byte[] key = new byte[Pubkey.LENGTH];
    for (int name = 0; name < filters; name++) {
      var filter = SubscribeRequestFilterTransactions.newBuilder();
      for (int i = 0; i < accounts; i++) {
        int payer = i * subscribers + number;
        random.nextBytes(key);
        if (name == 0 && payer < blocks.feePayers.size()) {
          blocks.feePayers.get(payer).copyTo(key, 0);
          filteredMissing.incrementAndGet();
        }
        filter.addAccountInclude(Base58.encode(key));
      }
      request.putTransactions("f" + name, filter.build());
    }
    var accepted = new CountDownLatch(1);
    var end =
        client.subscribe(
            GeyserGrpc.getSubscribeMethod(),
            request.build(),
            update -> {
              accepted.countDown();
              filteredMissing.addAndGet(update.hasTransaction() ? -1 : 0);
            });
    if (!accepted.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("subscriber " + number + ": " + end.getNow(Status.DEADLINE_EXCEEDED));
    }
  }

  private void run(
      SocketAddress grpc, GrpcClient client, DatagramChannel tvu, RawSubscribers raw, int pid)
      throws IOException, InterruptedException {
    var node = new MeasuredProcess(pid);
    var request =
        SubscribeDeshredRequest.newBuilder()
            .setPing(SubscribeRequestPing.getDefaultInstance())
            .putDeshredTransactions(
                "all", SubscribeRequestFilterDeshredTransactions.getDefaultInstance());
    var end =
        client.subscribe(GeyserGrpc.getSubscribeDeshredMethod(), request.build(), this::received);
    // On a busy host, connecting can take longer than a short warm-up.
    if (!subscribed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("cannot subscribe: " + end.getNow(Status.DEADLINE_EXCEEDED));
    }
    send(tvu, 0, warmUpShreds);
    long cpuNs = node.cpuNs();
    long beganNs = System.nanoTime();
    send(tvu, warmUpShreds, measuredShredsEnd);
    double elapsedNs = (double) (System.nanoTime() - beganNs);
    double cores = (node.cpuNs() - cpuNs) / elapsedNs;
    long replayedBytes = replays > 0 ? sendBesideReplays(grpc, tvu) : 0;
    boolean _ = outstanding.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    long[] sorted = sortedLatencies(0, measuredTransactions);
    System.out.printf(
        Locale.ROOT,
        "{\"shreds_per_second\":%.0f,\"transactions\":%d,\"missing\":%d,\"p50_us\":%.0f,"
            + "\"p99_us\":%.0f,\"p999_us\":%.0f,\"cores\":%.3f,\"replay_speed\":%.1f,"
            + "\"filtered_missing\":%d,\"call\":\"%s\",\"others_mb\":%d,\"peak_rss_mb\":%d}%n",
        (measuredShredsEnd - warmUpShreds) * 1e9 / elapsedNs,
        sorted.length,
        outstanding.getCount(),
        at(sorted, 0.5),
        at(sorted, 0.99),
        at(sorted, 0.999),
        cores,
        replay(client),
        filteredMissing.get(),
        end.isDone() ? end.join().getCode() : "open",
        raw.bytes() >> 20,
        peakResidentMb(pid));
    if (replays > 0) {
      long[] beside = sortedLatencies(measuredTransactions, latencyNs.length);
      System.out.printf(
          Locale.ROOT,
          "{\"replays\":%d,\"replayed_mb\":%d,\"speed\":%.1f,\"p99_alone_us\":%.0f,\"p50_us\":%.0f,"
              + "\"p99_us\":%.0f,\"p99_ratio\":%.2f}%n",
          replays,
          replayedBytes >> 20,
          (double) replayedBytes / bytesOfSecondPeriod.get(),
          at(sorted, 0.99),
          at(beside, 0.5),
          at(beside, 0.99),
          at(beside, 0.99) / at(sorted, 0.99));
    }
  }

  /// Sends the second period while subscribers replay from random slots in the first half of the
  /// warm-up, which are only in the ledger. Returns the bytes that they received.
  private long sendBesideReplays(SocketAddress grpc, DatagramChannel tvu) throws IOException {
    var random = new SplittableRandom(3);
    long endSlot = (SyntheticSlots.FIRST_SLOT + firstMeasuredSlot + 1) / 2;
    try (var replaying =
        new RawSubscribers(
            grpc, replays, () -> random.nextLong(SyntheticSlots.FIRST_SLOT, endSlot))) {
      send(tvu, measuredShredsEnd, blocks.shreds.size());
      return replaying.bytes();
    }
  }

  private long[] sortedLatencies(int from, int end) {
    List<Range<Long>> deliveries =
        IntStream.range(from, end)
            .filter(i -> latencyNs[i] > 0)
            .mapToObj(i -> Range.closed(availableNs[i], availableNs[i] + latencyNs[i]))
            .toList();
    return Pause.omit(deliveries, machine.stalls().orElse(List.of())).stream()
        .mapToLong(delivery -> delivery.upperEndpoint() - delivery.lowerEndpoint())
        .sorted()
        .toArray();
  }

  private static long peakResidentMb(int pid) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
        .sum();
  }

  /// As a multiple of real time; 0 if it did not finish.
  private double replay(GrpcClient client) throws InterruptedException {
    var left = new CountDownLatch(blocks.feePayers.size());
    var request =
        SubscribeRequest.newBuilder()
            .putTransactions("all", SubscribeRequestFilterTransactions.getDefaultInstance())
            .setFromSlot(SyntheticSlots.FIRST_SLOT);
    long beganNs = System.nanoTime();
    var _ =
        client.subscribe(
            GeyserGrpc.getSubscribeMethod(),
            request.build(),
            update -> {
              if (update.hasTransaction()) {
                bytesOfSecondPeriod.addAndGet(
                    left.getCount() <= latencyNs.length - measuredTransactions
                        ? GRPC_PREFIX_BYTES + update.getSerializedSize()
                        : 0);
                left.countDown();
              }
            });
    return left.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        ? blocks.shreds.size() * 1e9 / rate / (System.nanoTime() - beganNs)
        : 0;
  }

  private static double at(long[] sorted, double share) {
    return sorted.length == 0 ? Double.NaN : sorted[(int) (share * (sorted.length - 1))] / 1e3;
  }

  private void send(DatagramChannel to, int from, int end) throws IOException {
    var view = new ShredView();
    var due = new EvenRate(rate);
    for (int i = from; i < end; i++) {
      byte[] shred = blocks.shreds.get(i);
      var _ = view.parse(shred, 0, shred.length);
      due.await(i - from);
      if (i % MixedBlocks.SET_SHREDS == ShredLayout.SET_SHREDS - 1) { // makes the set recoverable
        int lastDataShred = view.fecSetIndex() + ShredLayout.SET_SHREDS - 1;
        sentNs.set(place(view.slot(), lastDataShred), System.nanoTime());
      }
      int _ = to.write(ByteBuffer.wrap(shred));
    }
  }

  private static int place(long slot, int shred) {
    return Math.toIntExact((slot - SyntheticSlots.FIRST_SLOT) * MAX_DATA_SHREDS + shred);
  }

  private void received(SubscribeUpdateDeshred update) {
    subscribed.countDown();
    var one = update.getDeshredTransaction();
    if (one.getSlot() >= firstMeasuredSlot) {
      int lastShred = one.getTransaction().getCompletedDataSetEndingShredIndexExclusive() - 1;
      long recoverableNs = sentNs.get(place(one.getSlot(), lastShred));
      // A transaction that arrives before its set is recoverable has no latency, and is not
      // counted.
      int index = latencyNs.length - (int) outstanding.getCount();
      availableNs[index] = recoverableNs;
      latencyNs[index] = recoverableNs == 0 ? 0 : System.nanoTime() - recoverableNs;
      outstanding.countDown();
    }
  }
}
