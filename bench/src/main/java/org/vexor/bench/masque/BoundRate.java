package org.vexor.bench.masque;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.bench.netty.Transport;
import org.vexor.bench.process.MeasuredProcess;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.tunnel.BoundEngine;
import org.vexor.masque.tunnel.TunnelOptions;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Datagram;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.batch.BatchEngine;

/// Sends shred-sized datagrams to a proxy's bound port, as a node behind NAT would receive them.
/// Prints the loss, the latency and the proxy's CPU use as a JSON line.
///
/// The options are `--proxy ADDR:PORT --ca FILE --pid PROXY`, `--rate N` per second, and `--seconds
/// N` for both the warm-up and the measurement. Without `--proxy` it measures the direct path.
public final class BoundRate {
  private static final int BYTES = 1_228;
  private static final long SEND_INTERVAL_NS = 50_000;
  private static final long AWAIT_NS = 1_000_000;

  private final int rate;
  private final long phaseNs;
  private final long startNs = System.nanoTime();
  private final long[] latenciesNs;
  private int received;

  private BoundRate(LoadOptions options) {
    rate = options.number("--rate", "25000");
    int seconds = options.number("--seconds", "10");
    phaseNs = TimeUnit.SECONDS.toNanos(seconds);
    latenciesNs = new long[rate * seconds];
  }

  public static void main(String[] arguments) {
    LoadOptions options = LoadOptions.parse(arguments);
    try (PacketEngine engine = engine(options)) {
      new BoundRate(options).run(engine, new MeasuredProcess(options.number("--pid", "0")));
    }
    // This also stops the event loop.
    System.exit(0);
  }

  private static PacketEngine engine(LoadOptions options) {
    if (!options.has("--proxy")) {
      return new BatchEngine(EngineOptions.DEFAULT);
    }
    UriTemplate template =
        UriTemplate.parse("https://" + options.text("--proxy", "") + UriTemplate.DEFAULT_UDP_PATH);
    MasqueClient client =
        MasqueClient.start(
            ClientOptions.of(template, options.tls()),
            Optional.of(Transport.of("ours-udp", "").datagrams()),
            Optional.empty());
    return new BoundEngine(
        client, EngineOptions.DEFAULT, TunnelOptions.DEFAULT, Duration.ofSeconds(10));
  }

  private void run(PacketEngine engine, MeasuredProcess proxy) {
    PacketPort port =
        engine.open(PortOptions.bind(Endpoint.loopback(0)), (_, datagram) -> record(datagram));
    Thread.ofPlatform().daemon().name("sender").start(() -> send(port.localEndpoint()));
    drive(engine, phaseNs);
    long cpuNs = proxy.cpuNs();
    drive(engine, 2 * phaseNs);
    double core = (proxy.cpuNs() - cpuNs) / (double) phaseNs;
    drive(engine, 2 * phaseNs + TimeUnit.SECONDS.toNanos(1)); // Drain the datagrams in flight.
    long[] sorted = Arrays.copyOf(latenciesNs, received);
    Arrays.sort(sorted);
    System.out.printf(
        Locale.ROOT,
        "{\"rate\":%d,\"sent\":%d,\"received\":%d,\"p50_us\":%.0f,\"p99_us\":%.0f,"
            + "\"proxy_core\":%.2f}%n",
        rate,
        latenciesNs.length,
        received,
        received == 0 ? 0 : sorted[received / 2] / 1e3,
        received == 0 ? 0 : sorted[received * 99 / 100] / 1e3,
        core);
  }

  private void drive(PacketEngine engine, long untilNs) {
    while (System.nanoTime() - startNs < untilNs) {
      if (engine.doWork() == 0) {
        engine.await(AWAIT_NS);
      }
    }
  }

  private void record(Datagram datagram) {
    long sentNs = datagram.segment().get(ValueLayout.JAVA_LONG_UNALIGNED, datagram.offset());
    if (sentNs - startNs >= phaseNs && received < latenciesNs.length) {
      latenciesNs[received++] = System.nanoTime() - sentNs;
    }
  }

  private void send(Endpoint to) {
    try (var engine = new BatchEngine(EngineOptions.DEFAULT)) {
      PacketPort port = engine.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
      MemorySegment payload = Arena.ofAuto().allocate(BYTES);
      long all = 2L * latenciesNs.length;
      for (long sent = 0; sent < all; LockSupport.parkNanos(SEND_INTERVAL_NS)) {
        long nowNs = System.nanoTime();
        for (long due = Math.min(all, (nowNs - startNs) * rate / 1_000_000_000);
            sent < due;
            sent++) {
          payload.set(ValueLayout.JAVA_LONG_UNALIGNED, 0, nowNs);
          if (!port.send(payload, 0, BYTES, to)) {
            break;
          }
        }
        int _ = engine.doWork();
      }
    }
  }
}
