package org.vexor.packet.xdp.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/// Checks that no frame is duplicated or leaked under any interleaving of engine, kernel and
/// application steps, including handlers that throw or retain, socket replacement and index
/// wraparound.
final class FrameOwnershipTest {
  private static final int RECEIVE_FRAMES = 12;
  private static final int TRANSMIT_FRAMES = 8;
  private static final int RESERVED_FRAMES = 3;
  private static final int RING_SIZE = 8;
  private static final int TARGET_FILLED_FRAMES = 6;

  /// An action of the engine, the kernel or the application.
  enum Step {
    REFILL,
    /// The kernel takes frames from the fill ring.
    KERNEL_TAKES,
    /// The kernel puts received packets on the RX ring.
    KERNEL_RECEIVES,
    RECEIVE,
    RECEIVE_AND_RETAIN,
    RECEIVE_AND_MAYBE_THROW,
    APPLICATION_RELEASES,
    /// The engine frees the frames that the application has released.
    ENGINE_RECLAIMS,
    RESERVE_AND_COMMIT,
    SEND,
    KERNEL_SENDS,
    KERNEL_COMPLETES,
    COMPLETE,
    SOCKET_REPLACED
  }

  private final PacketMemory memory =
      new PacketMemory(RECEIVE_FRAMES, TRANSMIT_FRAMES, RESERVED_FRAMES, 2048);
  private final List<Integer> retainedFrames = new ArrayList<>();
  private final List<Integer> committedFrames = new ArrayList<>();
  private SplittableRandom random = new SplittableRandom(0);
  private FakeKernel kernel = new FakeKernel(RING_SIZE, 0, random);
  private QueueRings rings = kernel.rings(memory, TARGET_FILLED_FRAMES);

  /// A negative `initialIndex` starts the unsigned ring indexes just before they wrap around.
  @Property(tries = 2000)
  void everyFrameHasExactlyOneOwner(
      @ForAll @Size(min = 1, max = 150) List<Step> steps,
      @ForAll @IntRange(min = -20, max = 0) int initialIndex,
      @ForAll long seed) {
    random = new SplittableRandom(seed);
    openRings(initialIndex);
    for (Step step : steps) {
      perform(step, initialIndex);
      assertEachFrameHasOneOwner();
    }
    for (int frame : retainedFrames) {
      memory.receive().release(frame);
    }
    for (int frame : committedFrames) {
      memory.giveTransmit(frame);
    }
    retainedFrames.clear();
    committedFrames.clear();
    rings.reclaim();
    assertEquals(0, memory.outstanding());
    assertEquals(RECEIVE_FRAMES, listFreeFrames(true).size());
    assertEquals(TRANSMIT_FRAMES, listFreeFrames(false).size());
  }

  private void openRings(int initialIndex) {
    kernel = new FakeKernel(RING_SIZE, initialIndex, random);
    rings = kernel.rings(memory, TARGET_FILLED_FRAMES);
  }

  private void perform(Step step, int initialIndex) {
    switch (step) {
      case REFILL -> rings.refill();
      case KERNEL_TAKES -> kernel.consumeFillRing();
      case KERNEL_RECEIVES -> kernel.produceRx();
      case RECEIVE -> receive(_ -> {});
      case RECEIVE_AND_RETAIN ->
          receive(
              frame -> {
                if (memory.receive().retain(frame)) {
                  retainedFrames.add(frame);
                }
              });
      case RECEIVE_AND_MAYBE_THROW ->
          receive(
              frame -> {
                if (random.nextInt(3) == 0) {
                  if (random.nextBoolean() && memory.receive().retain(frame)) {
                    retainedFrames.add(frame);
                  }
                  throw new HandlerFailure();
                }
              });
      case APPLICATION_RELEASES -> {
        if (!retainedFrames.isEmpty()) {
          memory
              .receive()
              .release(retainedFrames.remove(/* index */ random.nextInt(retainedFrames.size())));
        }
      }
      case ENGINE_RECLAIMS -> memory.receive().reclaim();
      case RESERVE_AND_COMMIT -> {
        int frame = memory.takeTransmit();
        if (frame != PacketMemory.NONE) {
          committedFrames.add(frame);
        }
      }
      case SEND -> send();
      case KERNEL_SENDS -> kernel.consumeTxRing();
      case KERNEL_COMPLETES -> kernel.produceCompletions();
      case COMPLETE -> rings.complete();
      case SOCKET_REPLACED -> {
        rings.reclaim();
        openRings(initialIndex);
      }
    }
  }

  private static final class HandlerFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private void receive(IntConsumer handler) {
    int count = rings.beginBatch(random.nextInt(RING_SIZE) + 1);
    int next = 0;
    try {
      while (next < count) {
        handler.accept(memory.frame(rings.address(next++)));
      }
    } catch (HandlerFailure e) {
      // Expected; only the resulting state is checked.
    }
    rings.endBatch(next);
  }

  private void send() {
    int reservedEntries = rings.room(committedFrames.size());
    int count = random.nextInt(reservedEntries + 1);
    for (int i = 0; i < count; i++) {
      int frame = committedFrames.removeFirst();
      // The offset within the frame and the packet length are arbitrary.
      rings.put(i, frame, memory.offset(frame) + 22, 60);
    }
    rings.submit(count);
  }

  /// Checks that each frame is in exactly one place: with the kernel, retained, committed for
  /// sending, or free.
  private void assertEachFrameHasOneOwner() {
    Set<Integer> ownedFrames = new HashSet<>();
    int receiveFramesInKernel = 0;
    int transmitFramesInKernel = 0;
    for (long address : kernel.addresses()) {
      int frame = memory.frame(address);
      assertTrue(ownedFrames.add(frame), () -> "frame " + frame + " is with the kernel twice");
      if (memory.isReceiveFrame(frame)) {
        receiveFramesInKernel++;
      } else {
        transmitFramesInKernel++;
      }
    }
    for (int frame : new HashSet<>(retainedFrames)) {
      assertTrue(
          ownedFrames.add(frame), () -> "frame " + frame + " is retained and with the kernel");
    }
    for (int frame : committedFrames) {
      assertTrue(
          ownedFrames.add(frame), () -> "frame " + frame + " is committed but has another owner");
    }
    assertEquals(receiveFramesInKernel, rings.filled());
    assertEquals(transmitFramesInKernel, rings.sending());
    memory.receive().reclaim();
    assertEquals(
        RECEIVE_FRAMES,
        receiveFramesInKernel + memory.receive().available() + memory.receive().retained());
    assertEquals(new HashSet<>(retainedFrames).size(), memory.receive().retained());
    assertEquals(
        TRANSMIT_FRAMES,
        transmitFramesInKernel + committedFrames.size() + memory.transmitAvailable());
    Set<Integer> free = listFreeFrames(true);
    free.addAll(listFreeFrames(false));
    assertTrue(free.stream().allMatch(ownedFrames::add), "a free frame has another owner");
  }

  /// Returns the free receive frames if `receive` is true, and otherwise the free transmit frames.
  /// It finds them by taking them all and giving them back.
  private Set<Integer> listFreeFrames(boolean receive) {
    List<Integer> freeFrames = new ArrayList<>();
    int frame;
    while ((frame = receive ? memory.receive().take() : memory.takeTransmit()) >= 0) {
      freeFrames.add(frame);
    }
    for (int freeFrame : freeFrames.reversed()) {
      if (receive) {
        memory.receive().give(freeFrame);
      } else {
        memory.giveTransmit(freeFrame);
      }
    }
    Set<Integer> distinct = new HashSet<>(freeFrames);
    assertEquals(freeFrames.size(), distinct.size(), "a frame is in the free list twice");
    return distinct;
  }
}
