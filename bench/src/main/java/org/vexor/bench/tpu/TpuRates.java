package org.vexor.bench.tpu;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.Application;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.PortLoops;
import org.vexor.quic.QuicClient;
import org.vexor.quic.cache.CacheEvent;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.SendPathWarmUp;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.Origin;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendAttempt;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Runs one job of `bench/tpu`, and prints JSON lines.
///
/// - `--job send --target HOST:PORT [--rate R]`: the sender on one connection
/// - `--job clients --target HOST:PORT --connections N`: full load on N connections
/// - `--job delivery --target HOST:PORT --count N --gap-us N [--idle spin]`: see [DeliveryTimes]
/// - `--job handshakes --target HOST:PORT`: see [HandshakeLoad]
/// - `--job serve --port PORT`: see [CountingServer]
/// - `--job ports --port FIRST --count N`: N servers for the `idle` job; runs until killed
/// - `--job idle --port FIRST --count N`: the cost of N idle connections
///
/// The identity is that of the `tpu-client` peer, whose Ed25519 seed is the SHA-256 of its name.
public final class TpuRates {
  private static final int PENDING = 16_384;

  private static final int CONNECT_BATCH = 10;
  private static final long PAUSE_NS = 50_000;
  private static final long SECOND_NS = 1_000_000_000;
  private static final EngineOptions FRAMES = EngineOptions.ETHERNET.withFrames(8_192, 4_096);
  private static final EngineOptions FEW_FRAMES = EngineOptions.ETHERNET.withFrames(256, 64);

  private final Map<String, String> options;
  private final OperatingSystemMXBean system =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private TpuRates(Map<String, String> options) {
    this.options = options;
  }

  public static void main(String[] arguments) throws Exception {
    var options = new HashMap<String, String>();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      options.put(arguments[i], arguments[i + 1]);
    }
    var rates = new TpuRates(options);
    switch (rates.text("--job", "")) {
      case "send" -> rates.send();
      case "clients" -> rates.clients();
      case "delivery" -> rates.delivery();
      case "handshakes" -> rates.handshakes();
      case "serve" -> rates.serve();
      case "ports" -> rates.ports();
      case "idle" -> rates.idle();
      default ->
          throw new IllegalArgumentException(
              "--job is send, delivery, clients, handshakes, serve, ports or idle");
    }
    System.exit(0);
  }

  private String text(String name, String otherwise) {
    return options.getOrDefault(name, otherwise);
  }

  private int number(String name, int otherwise) {
    return Integer.parseInt(text(name, "" + otherwise));
  }

  private InetSocketAddress target() {
    return Endpoint.parse(text("--target", "127.0.0.1:9009")).toSocketAddress();
  }

  private static Keypair identity() {
    try {
      return Keypair.fromSeed(
          MessageDigest.getInstance("SHA-256")
              .digest("tpu-client".getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("the JDK has SHA-256", e);
    }
  }

  private static PortLoops loops() {
    return PortLoops.start("tpu", 1, () -> PacketEngines.local(FRAMES));
  }

  private static LeaderPaths paths(PortLoops loops) {
    return LeaderPaths.direct(
        loops, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1, identity());
  }

  private static QuicSender sender(LeaderPaths paths) {
    return QuicSender.start(
        paths,
        SenderOptions.DEFAULT.withWaiting(2 * PENDING),
        paths.timer(),
        new SplittableRandom(1),
        CacheObserver.NONE);
  }

  /// Records the time from submission to sending, and from sending to acknowledgement.
  private static final class Meter {
    private final ConcurrentHistogram waited = new ConcurrentHistogram(60 * SECOND_NS, 3);
    private final ConcurrentHistogram took = new ConcurrentHistogram(60 * SECOND_NS, 3);

    SendAttempt attempt(TpuTarget to, byte[] transaction) {
      return new SendAttempt(to, transaction, Origin.LOCAL, /* isRetry= */ false) {
        @Override
        protected void onSent(long waitedNs) {
          waited.recordValue(Math.clamp(waitedNs, 0, 60 * SECOND_NS));
        }

        @Override
        protected void onAcknowledged(long tookNs) {
          took.recordValue(Math.clamp(tookNs, 0, 60 * SECOND_NS));
        }

        @Override
        protected void onLost(LossReason reason, String detail) {} // it lowers the rate
      };
    }
  }

  private void send() throws InterruptedException {
    var mix = new TransactionMix();
    int rate = number("--rate", 0);
    var meter = new Meter();
    QuicSender sender = sender(paths(loops()));
    var to = new TpuTarget(Pubkey.ZERO, target());
    var submitter = new Thread(() -> submit(sender, meter, mix, to, rate), "submitter");
    submitter.setDaemon(true);
    submitter.start();
    TimeUnit.SECONDS.sleep(number("--warmup", 3));
    meter.waited.reset();
    meter.took.reset();
    long before = sender.counters().acknowledged();
    long startNs = System.nanoTime();
    long cpuNs = system.getProcessCpuTime();
    TimeUnit.SECONDS.sleep(number("--seconds", 5));
    long amount = sender.counters().acknowledged() - before;
    print(amount, System.nanoTime() - startNs, system.getProcessCpuTime() - cpuNs, meter);
  }

  private static void submit(
      QuicSender sender, Meter meter, TransactionMix mix, TpuTarget to, int rate) {
    long startNs = System.nanoTime();
    for (long sent = 0; ; sent++) {
      while (sender.counters().inProgress() >= PENDING) {
        LockSupport.parkNanos(PAUSE_NS);
      }
      if (rate > 0) {
        long dueNs = startNs + sent * SECOND_NS / rate;
        while (System.nanoTime() < dueNs) {
          LockSupport.parkNanos(dueNs - System.nanoTime());
        }
      }
      sender.send(meter.attempt(to, mix.next()));
    }
  }

  private void clients() throws InterruptedException {
    int count = number("--connections", 500);
    var acknowledged = new LongAdder();
    var closed = new LongAdder();
    var mix = new TransactionMix();
    LeaderPaths paths = paths(loops());
    var opening = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < count; i++) {
      var load = new ConnectionLoad(mix, number("--under-way", 64), acknowledged, closed);
      var request =
          ConnectRequest.named(target(), "localhost", new Application.Callbacks(_ -> load))
              .withTimeout(Duration.ofSeconds(20));
      opening.add(paths.client().connect(request).toCompletableFuture());
      if (opening.size() % 20 == 0) {
        opening.getLast().join();
      }
    }
    CompletableFuture.allOf(opening.toArray(CompletableFuture[]::new)).join();
    TimeUnit.SECONDS.sleep(number("--warmup", 3));
    long before = acknowledged.sum();
    long startNs = System.nanoTime();
    long cpuNs = system.getProcessCpuTime();
    TimeUnit.SECONDS.sleep(number("--seconds", 5));
    long amount = acknowledged.sum() - before;
    long tookNs = System.nanoTime() - startNs;
    System.out.printf(
        Locale.ROOT,
        "{\"job\":\"clients\",\"connections\":%d,\"closed\":%d,\"per_second\":%.0f,"
            + "\"cpu_ns_each\":%.0f}%n",
        count,
        closed.sum(),
        amount * (double) SECOND_NS / tookNs,
        (system.getProcessCpuTime() - cpuNs) / (double) Math.max(1, amount));
  }

  private void delivery() throws InterruptedException {
    long _ = SendPathWarmUp.run(() -> false);
    Supplier<PacketEngine> engine = () -> PacketEngines.local(EngineOptions.ETHERNET);
    PortLoops loops =
        text("--idle", "").equals("spin")
            ? PortLoops.startBusyPolling("tpu", 1, engine)
            : PortLoops.start("tpu", 1, engine);
    DeliveryTimes.print(
        paths(loops),
        new TpuTarget(Pubkey.ZERO, target()),
        number("--count", 100),
        TimeUnit.MICROSECONDS.toNanos(number("--gap-us", 0)));
  }

  private void handshakes() throws InterruptedException {
    TlsOptions tls = LeaderPaths.tls(identity()).withResumption(false, false);
    var client =
        QuicClient.bind(
            loops().transport(),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            1,
            tls,
            EndpointOptions.SOLANA_CLIENT);
    HandshakeLoad.start(client, target());
    TimeUnit.DAYS.sleep(1);
  }

  private void serve() throws InterruptedException {
    CountingServer.run(loops(), number("--port", 9009), identity());
  }

  private void ports() throws InterruptedException {
    // Each port has its own send frames; at the size for a fast sender, a thousand ports would take
    // 6 GB.
    PortLoops loops = PortLoops.start("ports", 1, () -> PacketEngines.local(FEW_FRAMES));
    for (int i = 0; i < number("--count", 1_000); i++) {
      var _ =
          TpuServer.start(
              loops,
              new InetSocketAddress(InetAddress.getLoopbackAddress(), number("--port", 0) + i),
              1,
              identity(),
              ServerLimits.DEFAULT,
              Stakes.NONE,
              (_, _) -> {});
    }
    System.out.println("{\"event\":\"listening\"}");
    TimeUnit.DAYS.sleep(1);
  }

  private void idle() throws InterruptedException, IOException {
    int count = number("--count", 1_000);
    var targets = new ArrayList<TpuTarget>();
    for (int i = 0; i < count; i++) {
      targets.add(
          new TpuTarget(
              Pubkey.ZERO,
              new InetSocketAddress(InetAddress.getLoopbackAddress(), number("--port", 0) + i)));
    }
    // The default frame count, as for an occasional sender.
    PortLoops loops = PortLoops.start("tpu", 1, () -> PacketEngines.local(EngineOptions.ETHERNET));
    QuicSender sender = sender(paths(loops));
    long kilobytes = MeasuredProcess.self().residentKb();
    // Connect in small batches: a thousand concurrent handshakes would time out.
    for (int from = 0; from < count; from += CONNECT_BATCH) {
      int to = Math.min(count, from + CONNECT_BATCH);
      sender.warm(targets.subList(from, to));
      long deadlineNs = System.nanoTime() + 10 * SECOND_NS;
      while (sender.connections().count(CacheEvent.CONNECTED) < to
          && System.nanoTime() < deadlineNs) {
        TimeUnit.MILLISECONDS.sleep(5);
      }
    }
    TimeUnit.SECONDS.sleep(number("--warmup", 5));
    long startNs = System.nanoTime();
    long cpuNs = system.getProcessCpuTime();
    TimeUnit.SECONDS.sleep(number("--seconds", 20));
    System.out.printf(
        Locale.ROOT,
        "{\"job\":\"idle\",\"connections\":%d,\"lost\":%d,\"before_kb\":%d,\"resident_kb\":%d,"
            + "\"core_percent\":%.2f}%n",
        sender.connections().count(CacheEvent.CONNECTED),
        sender.connections().count(CacheEvent.LOST),
        kilobytes,
        MeasuredProcess.self().residentKb(),
        100.0 * (system.getProcessCpuTime() - cpuNs) / (System.nanoTime() - startNs));
  }

  private static void print(long amount, long tookNs, long cpuNs, Meter meter) {
    System.out.printf(
        Locale.ROOT,
        "{\"job\":\"send\",\"per_second\":%.0f,\"cpu_ns_each\":%.0f,\"waited_p50_us\":%.1f,"
            + "\"waited_p99_us\":%.1f,\"acknowledged_p50_us\":%.1f,\"acknowledged_p99_us\":%.1f}%n",
        amount * (double) SECOND_NS / tookNs,
        cpuNs / (double) Math.max(1, amount),
        meter.waited.getValueAtPercentile(50) / 1e3,
        meter.waited.getValueAtPercentile(99) / 1e3,
        meter.took.getValueAtPercentile(50) / 1e3,
        meter.took.getValueAtPercentile(99) / 1e3);
  }
}
