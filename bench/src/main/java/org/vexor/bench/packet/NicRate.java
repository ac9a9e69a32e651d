package org.vexor.bench.packet;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.QueueChoice;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.device.DeviceMode;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Measures the packet rate between two machines, over all queues of their NICs.
@Command(
    name = "bench/nic",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Measure AF_XDP between two machines of your own: start the receiver, then the sender with --to. The sender saturates the link, and attaching may reset the NIC.")
public final class NicRate implements Callable<Integer> {
  /// Source ports per thread, so that RSS spreads the packets.
  private static final int FLOWS = 16;

  private static final int BATCH = 64;

  @Parameters(paramLabel = "ADDR:PORT", description = "Local address on the NIC")
  private String local = "";

  @Option(names = "--to", paramLabel = "ADDR:PORT", description = "Send to this receiver")
  private String to = "";

  @Option(names = "--mode", description = "XDP mode: ${COMPLETION-CANDIDATES}")
  private DeviceMode mode = DeviceMode.AUTO;

  @Option(names = "--threads", description = "Threads; at most one per queue")
  private int threads = 1;

  @Option(names = "--payload", description = "UDP payload in bytes")
  private int payload = 22;

  @Option(names = "--seconds", description = "Duration")
  private int seconds = 30;

  private volatile boolean stopped;

  private NicRate() {}

  /// See `--help`.
  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new NicRate())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException, ExecutionException {
    Endpoint bind = Endpoint.parse(local);
    List<PacketEngine> engines =
        PacketEngines.openGroup(
            Selection.automatic(bind)
                .withPreference(BackendPreference.AF_XDP)
                .withXdpMode(mode)
                .withQueues(new QueueChoice.All()),
            threads);
    System.out.println(engines.getFirst().report().toText());
    try (var pool = Executors.newFixedThreadPool(engines.size())) {
      List<Future<?>> running = new ArrayList<>();
      engines.forEach(engine -> running.add(pool.submit(() -> drive(engine, bind))));
      try {
        for (int second = 0;
            second < seconds && running.stream().noneMatch(Future::isDone);
            second++) {
          reportSecond(engines);
        }
      } finally {
        stopped = true;
      }
      for (Future<?> each : running) {
        each.get();
      }
    }
    return 0;
  }

  private void reportSecond(List<PacketEngine> engines) throws InterruptedException {
    long before = packetCount(engines);
    long startNs = System.nanoTime();
    Thread.sleep(1000);
    System.out.printf(
        Locale.ROOT,
        "%.0f packets/s by %s, %d dropped so far%n",
        (packetCount(engines) - before) * 1e9 / (System.nanoTime() - startNs),
        engines.getFirst().report().backend().label(),
        engines.stream().mapToLong(engine -> engine.counters().totalDropped()).sum());
  }

  private long packetCount(List<PacketEngine> engines) {
    return engines.stream()
        .map(PacketEngine::counters)
        .mapToLong(to.isEmpty() ? TrafficCounters::received : TrafficCounters::sent)
        .sum();
  }

  private void drive(PacketEngine engine, Endpoint bind) {
    try (engine) {
      if (to.isEmpty()) {
        PacketPort _ = engine.open(PortOptions.bind(bind).withReusePort(), (_, _) -> {});
        while (!stopped) {
          int _ = engine.doWork();
        }
        return;
      }
      Endpoint target = Endpoint.parse(to);
      List<PacketPort> ports =
          Stream.generate(() -> engine.open(PortOptions.bind(bind.withPort(0)), (_, _) -> {}))
              .limit(FLOWS)
              .toList();
      for (int flow = 0; !stopped; flow = (flow + 1) % FLOWS) {
        PacketPort port = ports.get(flow);
        for (int i = 0; i < BATCH && port.reserve(payload) >= 0; i++) {
          port.commit(payload, target.high(), target.low(), target.port());
        }
        int _ = engine.doWork();
      }
    }
  }
}
