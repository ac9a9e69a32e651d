package org.vexor.packet.xdp.device;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.vexor.linux.xdp.CompletionRing;
import org.vexor.linux.xdp.FillRing;
import org.vexor.linux.xdp.ReceiveRing;
import org.vexor.linux.xdp.RingOffsets;
import org.vexor.linux.xdp.TransmitRing;

/// Simulates the kernel's side of the four AF_XDP rings in plain memory. The producer and consumer
/// indexes of all rings start at `initialIndex`. Each step consumes or produces a random number of
/// entries, and frames are returned in random order.
final class FakeKernel {
  /// The byte offsets of the producer index, consumer index, entries and flags in each ring.
  private static final RingOffsets OFFSETS = new RingOffsets(0, 128, 320, 196);

  private static final int DESCRIPTOR_BYTES = 16;

  /// The kernel's headroom before each received packet (XDP_PACKET_HEADROOM).
  private static final int HEADROOM_BYTES = 256;

  private final Ring fill;
  private final Ring receive;
  private final Ring transmit;
  private final Ring completion;
  private final SplittableRandom random;

  /// The addresses of the frames taken from the fill ring.
  private final List<Long> receiveFrames = new ArrayList<>();

  /// The addresses of the frames taken from the TX ring.
  private final List<Long> transmitFrames = new ArrayList<>();

  FakeKernel(int size, int initialIndex, SplittableRandom random) {
    this.random = random;
    fill = new Ring(size, initialIndex, Long.BYTES);
    receive = new Ring(size, initialIndex, DESCRIPTOR_BYTES);
    transmit = new Ring(size, initialIndex, DESCRIPTOR_BYTES);
    completion = new Ring(size, initialIndex, Long.BYTES);
  }

  QueueRings rings(PacketMemory memory, int targetFilledFrames) {
    return new QueueRings(
        memory,
        new FillRing(fill.memory, OFFSETS, fill.size),
        new ReceiveRing(receive.memory, OFFSETS, receive.size),
        new TransmitRing(transmit.memory, OFFSETS, transmit.size),
        new CompletionRing(completion.memory, OFFSETS, completion.size),
        targetFilledFrames);
  }

  void consumeFillRing() {
    consume(fill, receiveFrames);
  }

  void consumeTxRing() {
    consume(transmit, transmitFrames);
  }

  private void consume(Ring ring, List<Long> heldFrames) {
    for (int remaining = random.nextInt(ring.entryCount() + 1); remaining > 0; remaining--) {
      heldFrames.add(ring.memory.get(JAVA_LONG, ring.offsetOf(ring.consumer())));
      ring.memory.set(JAVA_INT, OFFSETS.consumer(), ring.consumer() + 1);
    }
  }

  void produceRx() {
    produce(receive, receiveFrames, HEADROOM_BYTES);
  }

  void produceCompletions() {
    produce(completion, transmitFrames, 0);
  }

  private void produce(Ring ring, List<Long> heldFrames, int headroom) {
    int maxCount = Math.min(ring.size - ring.entryCount(), heldFrames.size());
    for (int remaining = random.nextInt(maxCount + 1); remaining > 0; remaining--) {
      long address = heldFrames.remove(random.nextInt(heldFrames.size())) + headroom;
      long entry = ring.offsetOf(ring.producer());
      ring.memory.set(JAVA_LONG, entry, address);
      if (ring.entryBytes == DESCRIPTOR_BYTES) {
        // An RX descriptor has the packet length after the address. The value is arbitrary.
        ring.memory.set(JAVA_INT, entry + 8, 60);
      }
      ring.memory.set(JAVA_INT, OFFSETS.producer(), ring.producer() + 1);
    }
  }

  /// Returns the address of every frame that this simulated kernel holds or that is on a ring.
  List<Long> addresses() {
    List<Long> all = new ArrayList<>(receiveFrames);
    all.addAll(transmitFrames);
    for (Ring ring : List.of(fill, receive, transmit, completion)) {
      for (int i = 0; i < ring.entryCount(); i++) {
        all.add(ring.memory.get(JAVA_LONG, ring.offsetOf(ring.consumer() + i)));
      }
    }
    return all;
  }

  private static final class Ring {
    private final MemorySegment memory;
    private final int size;
    private final int entryBytes;

    Ring(int size, int initialIndex, int entryBytes) {
      this.size = size;
      this.entryBytes = entryBytes;
      memory = Arena.ofAuto().allocate(OFFSETS.entries() + (long) size * entryBytes, 64);
      memory.set(JAVA_INT, OFFSETS.producer(), initialIndex);
      memory.set(JAVA_INT, OFFSETS.consumer(), initialIndex);
    }

    int producer() {
      return memory.get(JAVA_INT, OFFSETS.producer());
    }

    int consumer() {
      return memory.get(JAVA_INT, OFFSETS.consumer());
    }

    int entryCount() {
      return producer() - consumer();
    }

    long offsetOf(int index) {
      return OFFSETS.entries() + (long) (index & size - 1) * entryBytes;
    }
  }
}
