package org.vexor.node.cli.perf;

import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;

/// The duty cycle of one sending thread. Does not allocate.
final class PacketGenerator implements Runnable {
  static final int BATCH = 64;

  private final PacketEngine engine;
  private final PacketPort[] ports;
  private final Endpoint target;
  private final int payloadBytes;
  private volatile Burst burst = new Burst(0, 0, 0);
  private volatile boolean isIdle = true;
  private long burstStartNs;
  private long committed;
  private int flow;

  /// A period of sending at a limited rate.
  record Burst(long startNs, long durationNs, double packetsPerNs) {}

  /// Opens one port for each flow.
  PacketGenerator(PacketEngine engine, Endpoint bind, Endpoint target, int flows, int bytes) {
    this.engine = engine;
    this.target = target;
    payloadBytes = bytes;
    ports = new PacketPort[flows];
    Arrays.setAll(ports, _ -> engine.open(PortOptions.bind(bind), (_, _) -> {}));
  }

  /// Replaces the current burst. Thread-safe.
  void setBurst(Burst next) {
    burst = next;
    engine.wakeup();
  }

  /// Whether the burst is over and its packets have left the send queues. Thread-safe.
  boolean isIdle() {
    return isIdle;
  }

  @Override
  public void run() {
    isIdle = false;
    Burst current = burst;
    if (current.startNs() != burstStartNs) {
      burstStartNs = current.startNs();
      committed = 0;
    }
    long elapsedNs = System.nanoTime() - burstStartNs;
    if (elapsedNs < current.durationNs()) {
      send(Math.min(BATCH, (long) (elapsedNs * current.packetsPerNs()) + 1 - committed));
    } else if (engine.doWork() == 0) {
      int queued = 0;
      for (PacketPort port : ports) {
        queued += port.queued();
      }
      isIdle = queued == 0;
      engine.await(10_000_000);
    }
  }

  private void send(long count) {
    if (count <= 0) {
      LockSupport.parkNanos(10_000);
      return;
    }
    PacketPort port = ports[flow];
    for (int i = 0; i < count && port.reserve(payloadBytes) >= 0; i++) {
      port.commit(payloadBytes, target.high(), target.low(), target.port());
      committed++;
    }
    flow = (flow + 1) % ports.length;
    // doWork() visits every port, so it runs once per pass over the flows.
    int _ = flow == 0 ? engine.doWork() : port.flush();
  }
}
