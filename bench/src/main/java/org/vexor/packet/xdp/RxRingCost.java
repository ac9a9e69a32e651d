package org.vexor.packet.xdp;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Locale;
import org.vexor.linux.xdp.CompletionRing;
import org.vexor.linux.xdp.FillRing;
import org.vexor.linux.xdp.ReceiveRing;
import org.vexor.linux.xdp.RingOffsets;
import org.vexor.linux.xdp.TransmitRing;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.device.PacketMemory;
import org.vexor.packet.xdp.device.QueueRings;
import org.vexor.packet.xdp.header.FrameHeader;
import org.vexor.packet.xdp.header.FrameParser;
import org.vexor.packet.xdp.header.HeaderWriter;

/// Vexor's own cost per frame from the RX ring to the handler, including both checksums and the
/// refill. The rings are plain memory and the frames are in the CPU's caches: this is not the rate
/// of a NIC. Run by `bench/rx-ring`.
public final class RxRingCost {
  private static final int ENTRIES = 2048;
  private static final int PASSES = 5000;
  private static final int ROUNDS = 9;
  private static final int HEADROOM = 256;
  private static final RingOffsets OFFSETS = new RingOffsets(0, 128, 320, 196);
  private static final Endpoint LOCAL = Endpoint.loopback(9004);

  private final MemorySegment fill = ring();
  private final MemorySegment rx = ring();
  private final PacketMemory memory = new PacketMemory(ENTRIES, 2, 1, 2048);
  private final QueueRings rings =
      new QueueRings(
          memory,
          new FillRing(fill, OFFSETS, ENTRIES),
          new ReceiveRing(rx, OFFSETS, ENTRIES),
          new TransmitRing(ring(), OFFSETS, ENTRIES),
          new CompletionRing(ring(), OFFSETS, ENTRIES),
          ENTRIES);
  private long handledBytes;

  private RxRingCost() {}

  /// Takes the frame size in bytes.
  public static void main(String[] arguments) {
    var cost = new RxRingCost();
    // The engine only provides a real port; its own rings stay idle.
    try (var engine =
        XdpEngine.open(
            XdpOptions.on("lo"), new BatchEngine(EngineOptions.DEFAULT), EngineOptions.DEFAULT)) {
      var ports = new PortTable();
      ports.add(
          (XdpPort)
              engine.open(
                  PortOptions.bind(LOCAL),
                  (_, datagram) -> cost.handledBytes += datagram.length()));
      cost.run(
          new Receiver(
              cost.memory,
              0,
              ports,
              new FrameParser(true),
              EngineOptions.DEFAULT.maxPayloadBytes(),
              engine.counters()),
          Integer.parseInt(arguments[0]));
    }
  }

  private static MemorySegment ring() {
    return Arena.ofAuto().allocate(OFFSETS.entries() + 16L * ENTRIES, 64);
  }

  private void run(Receiver receiver, int frameBytes) {
    int headers = HeaderWriter.frameBytes(true);
    var header = new FrameHeader();
    header.set(2, 4, 0, LOCAL.low(), 0, LOCAL.low());
    var writer = new HeaderWriter(false, 0, 0, 1);
    for (int frame = 0; frame < ENTRIES; frame++) {
      writer.write(
          memory.segment(),
          memory.offset(frame) + HEADROOM + headers,
          frameBytes - headers,
          header,
          LOCAL.port());
    }
    double[] costs = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      long frames = 0;
      long tookNs = 0;
      handledBytes = 0;
      for (int pass = 0; pass < PASSES; pass++) {
        frames += prefill(frameBytes);
        tookNs += drain(receiver);
      }
      if (handledBytes != frames * (frameBytes - headers)) {
        throw new IllegalStateException("not every frame reached the handler");
      }
      costs[round] = (double) tookNs / frames;
    }
    Arrays.sort(costs);
    System.out.printf(
        Locale.ROOT,
        "RX ring to handler, %d-byte frames: median %.1f ns [%.1f..%.1f]%n",
        frameBytes,
        costs[ROUNDS / 2],
        costs[0],
        costs[ROUNDS - 1]);
  }

  private long drain(Receiver receiver) {
    long startNs = System.nanoTime();
    while (receiver.receive(rings)
        > 0) { // Until the ring is empty and every frame is back on the fill ring.
    }
    return System.nanoTime() - startNs;
  }

  /// The kernel's part: moves every frame from the fill ring to the RX ring.
  private int prefill(int frameBytes) {
    int from = fill.get(JAVA_INT, OFFSETS.consumer());
    int to = fill.get(JAVA_INT, OFFSETS.producer());
    for (int i = from; i != to; i++) {
      long slot = i & (ENTRIES - 1);
      rx.set(
          JAVA_LONG,
          OFFSETS.entries() + 16 * slot,
          fill.get(JAVA_LONG, OFFSETS.entries() + 8 * slot) + HEADROOM);
      rx.set(JAVA_INT, OFFSETS.entries() + 16 * slot + 8, frameBytes);
    }
    fill.set(JAVA_INT, OFFSETS.consumer(), to);
    rx.set(JAVA_INT, OFFSETS.producer(), to);
    return to - from;
  }
}
