package org.vexor.bench.stream;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.vexor.linux.process.Affinity;
import org.vexor.packet.Endpoint;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;

/// Sends the same shreds to a node on core 0 and a proxy on core 1, and compares when
/// `SubscribeEntries` of each delivers a transaction: `COLUMN WARM-UP SECONDS NODE-UDP NODE-GRPC
/// PROXY-UDP PROXY-GRPC`. Prints lines for `bench/table.py`.
public final class DeliveryLead {
  private static final List<String> CORE_OWNERS = List.of("node", "proxy");

  /// How long the servers have for the last shreds of a period.
  private static final Duration DRAIN = Duration.ofMillis(500);

  private record Message(long receivedNs, ByteString entries) {}

  /// A server's shred port and its subscription, whose messages are parsed after each period.
  private static final class Server implements AutoCloseable {
    final DatagramChannel shreds;
    private final GrpcClient client;
    private final Queue<Message> messages = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Status> end;

    Server(int udpPort, int grpcPort) throws IOException {
      shreds = DatagramChannel.open().connect(Endpoint.loopback(udpPort).toSocketAddress());
      client = new GrpcClient(Endpoint.loopback(grpcPort).toSocketAddress());
      end =
          client.subscribe(
              ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
              ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance(),
              entry -> messages.add(new Message(System.nanoTime(), entry.getEntries())));
    }

    /// Returns when each transaction first arrived since the last call.
    Map<Signature, Long> takeArrivals() throws IOException {
      if (end.isDone()) {
        throw new IOException("a subscription ended: " + GrpcClient.describe(end.join()));
      }
      Map<Signature, Long> arrivals = new HashMap<>();
      var reader = new EntryBatchReader();
      for (Message message = messages.poll(); message != null; message = messages.poll()) {
        byte[] bytes = message.entries().toByteArray();
        var _ = reader.wrap(bytes, 0, bytes.length);
        while (reader.nextEntry()) {
          while (reader.nextTransaction()) {
            arrivals.putIfAbsent(
                Signature.of(bytes, reader.transaction().signatureOffset(0)), message.receivedNs());
          }
        }
      }
      return arrivals;
    }

    @Override
    public void close() throws IOException {
      client.close();
      shreds.close();
    }
  }

  private final MixedBlocks blocks = MixedBlocks.withLongBatches();
  private final SplittableRandom random = new SplittableRandom(1);

  private DeliveryLead() {}

  /// Runs once.
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int[] given = Stream.of(arguments).skip(1).mapToInt(Integer::parseInt).toArray();
    var bench = new DeliveryLead();
    List<Period> warmUps = new ArrayList<>();
    for (Arrival arrival : Arrival.values()) {
      warmUps.add(bench.period(arrival, (double) given[0] / Arrival.values().length));
    }
    List<Period> periods = new ArrayList<>();
    for (Arrival arrival : Arrival.values()) {
      CORE_OWNERS.forEach(_ -> periods.add(bench.period(arrival, given[1])));
    }
    try (var node = new Server(given[2], given[3]);
        var proxy = new Server(given[4], given[5])) {
      for (Period period : warmUps) {
        var _ = bench.leadsNs(period, node, proxy);
      }
      for (int i = 0; i < periods.size(); i++) {
        int core = i % CORE_OWNERS.size();
        // The subscribers' threads, which are running by now, may use either core.
        Affinity.set(BitSet.valueOf(new long[] {1L << core}));
        Period period = periods.get(i);
        print(arguments[0], period, CORE_OWNERS.get(core), bench.leadsNs(period, node, proxy));
      }
    }
  }

  private Period period(Arrival arrival, double seconds) {
    return Period.next(blocks, arrival, seconds, random);
  }

  /// Sends a period's packets, and returns the node's lead for each transaction that both servers
  /// delivered, in ascending order.
  private long[] leadsNs(Period period, Server node, Server proxy)
      throws IOException, InterruptedException {
    long startNs = System.nanoTime();
    for (Arrival.Packet packet : period.packets()) {
      while (System.nanoTime() - startNs < packet.dueNs()) {
        LockSupport.parkNanos(startNs + packet.dueNs() - System.nanoTime());
      }
      // Alternating would always give the last data shred of a set to the same server first.
      boolean isNodeFirst = random.nextBoolean();
      int _ = (isNodeFirst ? node : proxy).shreds.write(ByteBuffer.wrap(packet.shred()));
      int _ = (isNodeFirst ? proxy : node).shreds.write(ByteBuffer.wrap(packet.shred()));
    }
    Thread.sleep(DRAIN);
    Map<Signature, Long> ours = node.takeArrivals();
    Map<Signature, Long> theirs = proxy.takeArrivals();
    System.err.printf(
        Locale.ROOT,
        "%s: of %d transactions, the node delivered %d and the proxy %d%n",
        period.arrival().label,
        period.transactions(),
        ours.size(),
        theirs.size());
    return ours.entrySet().stream()
        .filter(each -> theirs.containsKey(each.getKey()))
        .mapToLong(each -> theirs.getOrDefault(each.getKey(), 0L) - each.getValue())
        .sorted()
        .toArray();
  }

  private static void print(String column, Period period, String coreOwner, long[] leadsNs)
      throws IOException {
    if (leadsNs.length < 0.9 * period.transactions()) {
      throw new IOException("over a tenth of the transactions are missing; use an idle machine");
    }
    String row = "%s; sender on the %s's core: ".formatted(period.arrival().label, coreOwner);
    double first = 100.0 * LongStream.of(leadsNs).filter(lead -> lead > 0).count() / leadsNs.length;
    double meanMs = LongStream.of(leadsNs).average().orElseThrow() / 1e6;
    double p99Ms = leadsNs[(int) (0.99 * (leadsNs.length - 1))] / 1e6;
    System.out.printf(Locale.ROOT, "%s\t%s\t%.3f%n", row + "first, %", column, first);
    System.out.printf(Locale.ROOT, "%s\t%s\t%.3f%n", row + "mean lead, ms", column, meanMs);
    System.out.printf(Locale.ROOT, "%s\t%s\t%.3f%n", row + "p99 lead, ms", column, p99Ms);
  }
}
