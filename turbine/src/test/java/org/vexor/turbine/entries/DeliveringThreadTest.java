package org.vexor.turbine.entries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.fec.SetMaker;
import org.vexor.turbine.shred.ShredView;

/// Tests which thread delivers the events of an [EntryStream].
final class DeliveringThreadTest {
  private static final long MILLISECOND = 1_000_000;

  private long nowNs;
  private long eventCostNs;
  private final StreamLock lock = new StreamLock(() -> nowNs);
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<Long> byVerifyingThread = new ArrayList<>();
  private final List<Long> byStreamThread = new ArrayList<>();
  private final EntryStream stream =
      new EntryStream(
          new LiveBlocks(this::onEvent, _ -> {}, () -> Long.MAX_VALUE, 0),
          tasks::add,
          lock,
          Optional.empty());

  private void onEvent(StreamEvent event) {
    if (event instanceof StreamEvent.Batch) {
      (lock.isBorrowed() ? byVerifyingThread : byStreamThread).add(event.slot());
      nowNs += lock.isBorrowed() ? eventCostNs : 0;
    }
  }

  /// Passes one set of 32 data shreds, which holds a batch with one empty entry.
  private void receive(long slot) {
    byte[] batch = new byte[56];
    batch[0] = 1;
    var view = new ShredView();
    for (byte[] shred : new SetMaker(slot, 1, 1).set(batch, false, true, false).subList(0, 32)) {
      view.parse(shred, 0, shred.length);
      stream.accept(view, nowNs);
    }
    stream.flush();
  }

  private void runStreamThread() {
    while (!tasks.isEmpty()) {
      lock.run(tasks.remove());
    }
  }

  @Test
  void anIdleStreamNeedsNoHandOver() {
    receive(5);
    assertEquals(List.of(5L), byVerifyingThread);
    assertTrue(tasks.isEmpty());
  }

  @Test
  void shredsThatMetABusyStreamAreDeliveredFirst() {
    lock.run(() -> receive(5));
    assertFalse(tasks.isEmpty());
    receive(6);
    assertEquals(List.of(5L, 6L), byVerifyingThread);
  }

  @Test
  void shredsDoNotOvertakeTheOutcomeOfABlock() {
    receive(5);
    stream.replaced(new BlockRef(5, Hash.ZERO));
    receive(5);
    runStreamThread();
    assertEquals(List.of(5L), byVerifyingThread);
    assertEquals(List.of(5L), byStreamThread);
  }

  @Test
  void aThreadThatNeverCatchesUpHandsOver() {
    for (long slot = 5; slot < 25; slot++) {
      receive(slot);
      runStreamThread();
    }
    assertEquals(8, byVerifyingThread.size());
    assertEquals(12, byStreamThread.size());
    stream.idle();
    receive(25);
    assertEquals(25, byVerifyingThread.getLast());
  }

  @Test
  void theShredThatReleasesALargeBatchIsHandedOver() {
    byte[] batch = new byte[1 << 20];
    batch[0] = 1;
    List<byte[]> shreds = new ArrayList<>(new SetMaker(5, 1, 1).block(List.of(batch)));
    shreds.add(shreds.removeFirst());
    var view = new ShredView();
    for (byte[] shred : shreds) {
      view.parse(shred, 0, shred.length);
      if (view.isData()) {
        stream.accept(view, nowNs);
        stream.flush();
        stream.idle();
        runStreamThread();
      }
    }
    assertEquals(List.of(5L), byStreamThread);
  }

  @Test
  void costlyConsumersGetAnEighthOfTheTime() {
    eventCostNs = 10 * MILLISECOND;
    for (long slot = 5; slot < 205; slot++) {
      receive(slot);
      stream.idle();
      runStreamThread();
      nowNs += 10 * MILLISECOND;
    }
    assertEquals(200, byVerifyingThread.size() + byStreamThread.size());
    assertEquals(1 / 8.0, (double) (byVerifyingThread.size() * eventCostNs) / nowNs, 0.01);
  }
}
