package org.vexor.localnet;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.TvuReceiver;

/// The network beneath the validators. It drops packets at the sender, according to the faults and
/// the loss rate, and counts the shreds between validators. Thread-safe.
final class FaultyNetwork {
  private static final Endpoint LOOPBACK = Endpoint.loopback(0);
  private static final int PORTS = 1 << 16;

  private final EngineFactory engines;
  private final FaultSchedule faults;
  private final double lossPerHop;
  private final SplittableRandom seeds;
  private final AtomicReferenceArray<@Nullable Owner> owners = new AtomicReferenceArray<>(PORTS);
  private final List<TrafficCounters> senders = new CopyOnWriteArrayList<>();
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong injected = new AtomicLong();
  private volatile boolean isTurbineStopped;

  /// What a port carries. Partitions affect all traffic, random loss only turbine.
  enum Traffic {
    TURBINE,
    OTHER
  }

  private record Owner(int node, PacketPort port) {}

  FaultyNetwork(EngineFactory engines, FaultSchedule faults, LocalnetOptions options) {
    this.engines = engines;
    this.faults = faults;
    // In the tree, most shreds take two hops.
    lossPerHop = options.rules().byTree() ? 1 - Math.sqrt(1 - options.loss()) : options.loss();
    seeds = new SplittableRandom(options.seed());
  }

  /// A new engine on this network.
  ///
  /// @param owner the validator that a port belongs to; called when the port is opened
  synchronized PacketEngine engine(IntSupplier owner, Traffic traffic, EngineOptions options) {
    SplittableRandom random = seeds.split();
    return new ForwardingEngine(engines.open(options)) {
      @Override
      public PacketPort open(PortOptions bind, DatagramHandler handler) {
        int from = owner.getAsInt();
        var port =
            new FilteredPort(
                delegate(),
                bind,
                handler,
                (high, low, number) -> {
                  Owner to = ownerOf(high, low, number);
                  return traffic == Traffic.TURBINE
                      ? passesShred(from, to, random)
                      : reaches(from, to);
                });
        owners.set(port.localEndpoint().port(), new Owner(from, port));
        if (traffic == Traffic.TURBINE) {
          senders.add(port.counters());
        }
        return port;
      }
    };
  }

  /// Null for the address of an external node.
  private @Nullable Owner ownerOf(long high, long low, int port) {
    Owner owner = high == LOOPBACK.high() && low == LOOPBACK.low() ? owners.get(port) : null;
    return owner != null && owner.port().isOpen() ? owner : null;
  }

  private boolean reaches(int from, @Nullable Owner to) {
    return to == null ? !faults.isDown(from) : faults.canReceive(to.node(), from);
  }

  private boolean passesShred(int from, @Nullable Owner to, SplittableRandom random) {
    boolean passes = random.nextDouble() >= lossPerHop && reaches(from, to);
    if (to == null) {
      return passes;
    }
    sent.incrementAndGet(); // count first, so that stopTurbine never leaves an uncounted shred in
    // flight
    if (isTurbineStopped) {
      sent.decrementAndGet();
      return false;
    }
    if (!passes) {
      injected.incrementAndGet();
    }
    return passes;
  }

  /// Accepts no more shreds for validators, so that the counters can settle before shutdown.
  void stopTurbine() {
    isTurbineStopped = true;
  }

  /// The counters so far. They reconcile when no shred is in flight.
  ShredTotals shredTotals(List<TvuReceiver> receivers) {
    Map<String, Long> lost = new TreeMap<>();
    Map<String, Long> refused = new TreeMap<>();
    long byTurbine = 0;
    long direct = 0;
    long kept = 0;
    long duplicates = 0;
    long surplus = 0;
    for (TvuReceiver receiver : receivers) {
      IntakeCounters counts = receiver.counters();
      receiver.port().counters().drops().forEach((reason, count) -> add(lost, reason, count));
      byTurbine += receiver.port().counters().received();
      direct += counts.repairedShreds() + counts.sourcedDatagrams();
      kept += counts.kept();
      duplicates += counts.duplicates();
      surplus += counts.surplus();
      counts.drops().forEach((reason, count) -> refused.merge(reason, count, Long::sum));
    }
    long dropped = injected.get();
    long total = sent.get();
    // A sender's drops include packets for external nodes, so they count only up to what is
    // missing.
    long missing =
        total - dropped - byTurbine - lost.values().stream().mapToLong(Long::longValue).sum();
    for (TrafficCounters sender : senders) {
      for (Map.Entry<DropReason, Long> drops : sender.drops().entrySet()) {
        add(lost, drops.getKey(), Math.min(missing, drops.getValue()));
        missing -= drops.getValue();
      }
    }
    return new ShredTotals(
        total + direct, dropped, lost, byTurbine + direct, kept, duplicates, surplus, refused);
  }

  private static void add(Map<String, Long> lost, DropReason reason, long count) {
    if (count > 0) {
      lost.merge(reason.name().toLowerCase(Locale.ROOT), count, Long::sum);
    }
  }
}
