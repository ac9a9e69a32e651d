package org.vexor.bench.mainnet;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.table.LookupTableResolver;

/// Checks that a filter for [TransactionMix#WATCHED], which resumes with `from_slot`, gets the
/// first transaction of every finalized block once. Thread-safe.
final class AccountCheck implements Subscriber.Check {
  private static final Pattern AFTER_GAP = Pattern.compile("from_slot (\\d+)");
  private static final int MAX_LAG_SLOTS = 8 + Collections.max(SimulatedRpc.LAG_SLOTS);

  private static final int TABLE_TIMEOUT_MS = LookupTableResolver.TIMEOUT_SECONDS * 1_000;

  private final Chain chain;
  private final Timeline timeline;
  private final StreamCheck unfiltered;
  private final Verdict verdict;

  /// How far each block of the steady state was behind the unfiltered subscriber.
  private final List<Long> lagSlots = new ArrayList<>();

  /// The slot of the next block; 0 before the first.
  private long nextSlot;

  /// When the filter was last found to be too far behind for the node to be ready.
  private long behindMs = -Timeline.NEVER;

  /// How long after the RPC outage the filter met its target again; negative until then.
  private long recoveryMs = -1;

  AccountCheck(Chain chain, Timeline timeline, StreamCheck unfiltered, Verdict verdict) {
    this.chain = chain;
    this.timeline = timeline;
    this.unfiltered = unfiltered;
    this.verdict = verdict;
  }

  @Override
  public synchronized SubscribeRequest.Builder request() {
    var filter =
        SubscribeRequestFilterTransactions.newBuilder()
            .addAccountInclude(TransactionMix.WATCHED.toString());
    var request = SubscribeRequest.newBuilder().putTransactions("account", filter.build());
    return nextSlot == 0 ? request : request.setFromSlot(nextSlot);
  }

  @Override
  public synchronized void transaction(long slot, int index) {
    if (index != 0 || (nextSlot != 0 && slot != nextSlot)) {
      verdict.fail(
          "account filter: lost or wrong",
          "%d/%d instead of %d/0".formatted(slot, index, nextSlot));
    }
    continueFrom(slot + 1);
    if (timeline.steady.contains(timeline.startOf(slot))) {
      lagSlots.add(lag());
    }
    if (recoveryMs < 0 && lag() <= MAX_LAG_SLOTS) {
      recoveryMs = timeline.nowMs() - timeline.rpcDown.toMs();
    }
  }

  private long lag() {
    return Math.max(0, unfiltered.nextSlot() - nextSlot);
  }

  /// Whether the filter has been so far behind, within the timeout of a health check, that an alarm
  /// is true. Call it once a second.
  synchronized boolean wasBehind() {
    behindMs = nextSlot > 0 && lag() > JobHealth.MAX_LAG_SLOTS ? timeline.nowMs() : behindMs;
    return timeline.nowMs() - behindMs < JobHealth.TIMEOUT.toMillis();
  }

  private void continueFrom(long slot) {
    nextSlot = Objects.requireNonNullElse(chain.finalized().ceilingKey(slot), slot);
  }

  @Override
  public synchronized void callEnded(Status end, boolean nodeKilled) {
    String reason = String.valueOf(end.getDescription());
    Matcher afterGap = AFTER_GAP.matcher(reason);
    // A wait that began during the outage can time out after it.
    long nowMs = timeline.nowMs();
    boolean lacksTables =
        reason.contains("lookup tables")
            && (timeline.rpcDown.contains(nowMs)
                || timeline.rpcDown.contains(nowMs - TABLE_TIMEOUT_MS));
    if (afterGap.find() && (nextSlot == 0 || timeline.mayBeInGap(chain, nextSlot))) {
      continueFrom(Long.parseLong(afterGap.group(1)));
    } else if (!nodeKilled && !lacksTables) {
      verdict.fail("account filter: call ended unexpectedly", end + " at slot " + nextSlot);
    } else if (lacksTables) {
      Verdict.line(nowMs / 1000 + " s", "account filter: " + reason);
    }
  }

  synchronized boolean isComplete() {
    return nextSlot > timeline.checked(chain).lastKey();
  }

  synchronized void report() {
    if (!isComplete()) {
      verdict.fail("account filter: stream did not reach the last block", nextSlot);
    }
    if (recoveryMs >= 0) {
      Verdict.line("account backlog", "cleared %d ms after the RPC outage".formatted(recoveryMs));
    }
    if (!lagSlots.isEmpty()) {
      Collections.sort(lagSlots);
      long median = lagSlots.get(lagSlots.size() / 2);
      verdict.target(
          "account filter",
          "%d slots behind finality, at most %d".formatted(median, lagSlots.getLast()),
          "<= " + MAX_LAG_SLOTS,
          median <= MAX_LAG_SLOTS);
    }
  }
}
