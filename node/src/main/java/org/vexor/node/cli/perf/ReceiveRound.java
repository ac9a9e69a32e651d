package org.vexor.node.cli.perf;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.node.cli.perf.ControlMessage.Kind;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DropReason;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.Subnet;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.select.PacketEngines;

/// Measures one backend. Packet counters are read only while no traffic flows, so that both sides
/// count the same packets.
final class ReceiveRound {
  /// The end of the first burst deoptimizes the packet loops, and the second recompiles them.
  static final int WARM_UPS = 2;

  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(20);

  /// XDP drop counts are updated every second, and those of some NICs every two seconds.
  private static final long SETTLE_TIMEOUT_NS = 2_500_000_000L;

  /// About 15 seconds, not counting the time in which the control connection is stalled.
  private static final int MAX_PROBES = 250;

  private final ControlConnection control;
  private final PacketThreads threads;
  private final Backend backend;
  private final TrafficCounters counters;

  /// The packets that were sent since the counters last settled, plus those counted until then.
  private long expectedPackets;

  ReceiveRound(ControlConnection control, PacketThreads threads, Backend backend) {
    this.control = control;
    this.threads = threads;
    this.backend = backend;
    counters = threads.view.counters();
  }

  /// Waits for the link, warms up and measures.
  ///
  /// @throws PortException if the backend is unavailable or receives nothing
  RoundResult run(PerfOptions options, long durationNs) throws IOException, InterruptedException {
    // An engine with a device reports its fallback backend until the link is up again.
    if (threads.view.report().device().isEmpty()) {
      requireBackend();
    }
    var sender = new Subnet(control.peer().high(), control.peer().low(), 128);
    PortOptions port = PortOptions.bind(control.local()).withSenders(List.of(sender));
    boolean spins = backend == Backend.AF_XDP && options.busyPollMicros > 0;
    // Without SO_REUSEPORT this bind fails if the port is in use, so no other program loses
    // packets.
    try (PacketEngine probe = PacketEngines.local(EngineOptions.ETHERNET.withFrames(64, 1))) {
      PacketPort _ = probe.open(port, (_, _) -> {});
    }
    threads.start(
        options.cpus,
        engine -> {
          PacketPort _ = engine.open(port.withReusePort(), (_, _) -> {});
          return () -> {
            if (engine.doWork() == 0 && !spins) {
              engine.await(10_000_000);
            }
          };
        });
    for (int i = 0; i < WARM_UPS; i++) {
      awaitLink();
      var _ = request(Kind.WARM_UP);
    }
    settle();
    return measure(durationNs);
  }

  private RoundResult measure(long durationNs) throws IOException, InterruptedException {
    BackendReport report = threads.view.report();
    String nic =
        report
            .device()
            .map(BackendReport.Device::networkInterface)
            .orElse(HostCounters.interfaceOf(control.local()));
    long receivedBefore = counters.received();
    long bytesBefore = counters.receivedBytes();
    long dropsBefore = engineDrops();
    long kernelBefore = receivedThroughKernel();
    long ringBefore = ringDrops();
    long nicBefore = HostCounters.nicDrops(nic);
    HostCounters cpuBefore = HostCounters.read(threads.cpuTimeNs());
    ControlMessage sent = request(Kind.MEASURE);
    HostCounters cpu = HostCounters.read(threads.cpuTimeNs()).minus(cpuBefore);
    settle();
    requireBackend();
    long received = counters.received() - receivedBefore;
    long ring = ringDrops() - ringBefore;
    long socket = Math.max(0, engineDrops() - dropsBefore - ring);
    // The NIC's counters include other traffic, and with some drivers also the ring drops.
    long missing = Math.max(0, sent.packets() - received - ring - socket);
    long nicDrops = Math.clamp(HostCounters.nicDrops(nic) - nicBefore, 0, missing);
    List<String> notes = new ArrayList<>();
    for (BackendReport.Note note : threads.view.report().notes()) {
      notes.add(note.description() + (note.remedy().isEmpty() ? "" : "; fix: " + note.remedy()));
    }
    if (sent.durationNs() < durationNs) {
      notes.add("the sender stopped early because the control connection stalled; lower --rate");
    }
    ObjectNode setup = threads.toJson();
    if (backend == Backend.AF_XDP) {
      long throughKernel = receivedThroughKernel() - kernelBefore;
      setup.put("received_through_kernel", throughKernel);
      notes.addFirst(
          "%,d of the received packets came through the kernel".formatted(throughKernel));
    }
    setup.put("payload_bytes", (counters.receivedBytes() - bytesBefore) / Math.max(1, received));
    return new RoundResult(setup, sent, received, nicDrops, ring, socket, cpu, notes);
  }

  private void requireBackend() {
    BackendReport report = threads.view.report();
    if (report.backend() != backend) {
      throw report.attempts().stream()
          .filter(attempt -> attempt.backend() == backend && !attempt.isInUse())
          .map(attempt -> new PortException(attempt.outcome(), attempt.remedy()))
          .findFirst()
          .orElseGet(() -> new PortException("fell back to " + report.backend().label()));
    }
  }

  /// Requests probes until the backend is active and receives one.
  private void awaitLink() throws IOException {
    for (int i = 0; i < MAX_PROBES; i++) {
      long before = counters.received();
      var _ = request(Kind.PROBE);
      if (counters.received() > before && threads.view.report().backend() == backend) {
        return;
      }
    }
    requireBackend();
    throw new PortException(
        "no UDP packet arrived on " + control.local(),
        "allow the port in the firewalls, and check that --size fits the MTU");
  }

  /// Requests a burst, and sends heartbeats until the sender reports its end.
  private ControlMessage request(Kind burst) throws IOException {
    control.send(burst);
    long startNs = System.nanoTime();
    while (System.nanoTime() - startNs < Kind.SENT.maxDurationNs) {
      threads.checkFailure();
      Optional<ControlMessage> sent = control.poll(HEARTBEAT_INTERVAL, Kind.SENT);
      if (sent.isPresent()) {
        expectedPackets += sent.get().packets();
        return sent.get();
      }
      control.send(Kind.HEARTBEAT);
    }
    throw new SocketTimeoutException("the sender's report timed out");
  }

  /// Waits until the engines have counted every packet, or all counters have been updated.
  private void settle() throws InterruptedException {
    long startNs = System.nanoTime();
    while (counters.received() + engineDrops() != expectedPackets
        && System.nanoTime() - startNs < SETTLE_TIMEOUT_NS) {
      Thread.sleep(10);
    }
    expectedPackets = counters.received() + engineDrops();
  }

  private long engineDrops() {
    return counters.totalDropped() - counters.dropped(DropReason.RECEIVE_NOT_ALLOWED);
  }

  private long receivedThroughKernel() {
    return threads.view.report().kernelCounters().getOrDefault("socket_received", 0L);
  }

  private long ringDrops() {
    Map<String, Long> kernel = threads.view.report().kernelCounters();
    return Stream.of("rx_ring_full", "rx_dropped", "ring_overflow_dropped")
        .mapToLong(name -> kernel.getOrDefault(name, 0L))
        .sum();
  }
}
