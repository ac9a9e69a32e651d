package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// The second stage in [ThreadingMode#DEDICATED]: takes the shreds that passed the filter from a
/// queue, verifies them, and assembles blocks.
final class VerifyAgent implements Stage {
  /// The maximum number of shreds per call of [#doWork]. Each takes a few microseconds.
  static final int MAX_SHREDS_PER_POLL = 256;

  final ShredQueue queue = new ShredQueue(1, this::onShred);
  private final SlotWindow window;
  private final VerifyStage stage;
  private final IntakeCounters counters;
  private final ShredView headers = new ShredView();

  VerifyAgent(SlotWindow window, VerifyStage stage, IntakeCounters counters) {

    this.window = window;
    this.stage = stage;
    this.counters = counters;
  }

  private void onShred(
      MemorySegment segment, long offset, int length, long sender, long receivedNs) {
    ShredRefusal refusal = headers.parseHeaders(segment, offset, length);
    if (refusal == ShredRefusal.NONE) {
      // Filter again, because the range of accepted slots may have moved while the shred was
      // queued.
      refusal = window.filter().check(headers);
    }
    if (refusal == ShredRefusal.NONE) {
      stage.onShred(headers, segment, offset, ShredFrames.NONE, sender, receivedNs);
    } else {
      counters.countRefused(refusal);
    }
  }

  @Override
  public int doWork() {
    return stage.poll(queue.drain(MAX_SHREDS_PER_POLL), MAX_SHREDS_PER_POLL);
  }

  @Override
  public Optional<ByteRing> input() {
    return Optional.of(queue.ring);
  }

  @Override
  public String roleName() {
    return "tvu-verify";
  }

  /// Verifies the queued shreds and abandons all open slots. Close the previous stage first.
  @Override
  public void onClose() {
    int _ = queue.drain(Integer.MAX_VALUE);
    stage.finish();
  }
}
