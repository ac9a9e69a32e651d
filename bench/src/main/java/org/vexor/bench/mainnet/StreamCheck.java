package org.vexor.bench.mainnet;

import io.grpc.Status;
import java.util.Objects;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterTransactions;

/// Checks that each gRPC call delivers a contiguous range of the finalized transactions.
/// Thread-safe.
final class StreamCheck implements Subscriber.Check {

  private final Chain chain;
  private final Timeline timeline;
  private final Verdict verdict;
  private boolean newCall = true;
  private boolean gapSignalled;
  private int calls = 1;
  private long received;
  private long nextSlot;
  private int nextIndex;

  StreamCheck(Chain chain, Timeline timeline, Verdict verdict) {
    this.chain = chain;
    this.timeline = timeline;
    this.verdict = verdict;
  }

  @Override
  public SubscribeRequest.Builder request() {
    return SubscribeRequest.newBuilder()
        .putTransactions("all", SubscribeRequestFilterTransactions.getDefaultInstance());
  }

  /// The slot of the next transaction.
  synchronized long nextSlot() {
    return nextSlot;
  }

  @Override
  public synchronized void transaction(long slot, int index) {
    Block block = chain.finalized().get(slot);
    if (block == null) {
      verdict.fail("gRPC: transaction of a skipped slot", slot);
      return;
    }
    if (received++ == 0 && slot > timeline.checked(chain).firstKey()) {
      verdict.fail("gRPC: stream began late", slot);
    }
    if (!newCall && (slot != nextSlot || index != nextIndex)) {
      verdict.fail(
          "gRPC: lost or reordered",
          "%d/%d instead of %d/%d".formatted(slot, index, nextSlot, nextIndex));
    }
    newCall = false;
    nextIndex = (index + 1) % block.transactions();
    nextSlot =
        nextIndex > 0
            ? slot
            : Objects.requireNonNullElse(chain.finalized().higherKey(slot), slot + 1);
  }

  @Override
  public synchronized void callEnded(Status end, boolean nodeKilled) {
    // A call without transactions has no position to compare with the gap.
    boolean atGap =
        newCall
            ? timeline.nowMs() >= timeline.firstLossMs()
            : nextIndex == 0 && timeline.mayBeInGap(chain, nextSlot);
    if (end.getCode() == Status.Code.OUT_OF_RANGE && atGap) {
      gapSignalled = true;
    } else if (!nodeKilled) {
      verdict.fail("gRPC: call ended unexpectedly", end + " at slot " + nextSlot);
    }
    newCall = true;
    calls++;
  }

  synchronized boolean isComplete() {
    return nextSlot > timeline.checked(chain).lastKey();
  }

  synchronized void report() {
    if (!isComplete()) {
      verdict.fail("gRPC: stream did not reach the last block", nextSlot);
    }
    if (timeline.firstLossMs() != Timeline.NEVER && !gapSignalled) {
      verdict.fail("gRPC: no OUT_OF_RANGE at the gap", timeline.firstLossMs() + " ms");
    }
    Verdict.line("subscriber", "%d transactions, calls: %d".formatted(received, calls));
  }
}
