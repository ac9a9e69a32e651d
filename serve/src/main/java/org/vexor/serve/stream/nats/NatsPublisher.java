package org.vexor.serve.stream.nats;

import com.google.common.collect.Range;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// Continues the stream from where it ends: whatever lies between there and this node's next block
/// is replayed from the ledger or published as a gap. If publishing an event throws, the caller may
/// retry it after reconnecting. Only the counters and the getters are thread-safe.
///
/// The checkpoint is the slot up to which this node has processed its finalized chain. The stream's
/// position can be higher, but only says that earlier slots are `final` or in a gap. So a node with
/// a ledger replays from its checkpoint, and fills other publishers' gaps. It skips the slots whose
/// statuses have expired, since publishing them again would displace newer messages.
final class NatsPublisher {
  private static final System.Logger LOG = System.getLogger(NatsPublisher.class.getName());

  /// The number of `gap` statuses published.
  final AtomicLong gaps = new AtomicLong();

  /// The number of times that the server lost acknowledged messages.
  final AtomicLong rollbacks = new AtomicLong();

  final StreamFollower follower;
  final NatsWriter writer;
  final BlockPublisher blocks;

  private final StreamContents stream;
  private final EventHistory history;
  private final NatsQueue queue;
  private final boolean hasLedger;

  /// Negative until the first finalized block or gap.
  private volatile long checkpoint;

  /// The slot of the stream's last status, or the saved one while the stream has none.
  private volatile long lastStatusSlot;

  /// The checkpoint before this process published anything; negative if it is unknown.
  private long initialCheckpoint;

  /// Whether this process has processed a finalized block or gap.
  private boolean hasAdvanced;

  private boolean hasConnected;

  /// The lowest slot of this process's live or replayed unfinalized blocks; negative before any.
  private long firstLiveSlot = -1;

  /// Where the live blocks in the stream end, until the finalized chain or the live events continue
  /// them; otherwise negative. A node learns only after its start that it cannot verify finality.
  private long resumeSlot = -1;

  /// The [#resumeSlot] at which the live events have continued; negative if they have not.
  private long firstMissingSlot = -1;

  /// Whether the next block that starts determines the gap from [#firstMissingSlot].
  private boolean awaitsFirstBlock;

  /// The span of the slots that the stream lacked after the server last lost messages. Until the
  /// checkpoint has passed it, the position may be that of a publisher that started later.
  private Range<Long> lostRange = Range.closedOpen(-1L, -1L);

  /// Creates a publisher.
  ///
  /// @param savedSlot the value of [#savedSlot()] before the last restart
  NatsPublisher(
      Broker broker,
      String subjectPrefix,
      EventHistory history,
      NatsQueue queue,
      OptionalLong savedSlot) {
    this.history = history;
    this.queue = queue;
    hasLedger = history.stored().isPresent();
    long finalizedSlot = history.finalizedSlot();
    checkpoint = Math.min(savedSlot.orElse(finalizedSlot), finalizedSlot);
    initialCheckpoint = checkpoint;
    lastStatusSlot = savedSlot.orElse(-1);
    follower = new StreamFollower(broker, subjectPrefix);
    stream = follower.contents;
    writer = new NatsWriter(broker, subjectPrefix, follower, this::position);
    blocks = new BlockPublisher(writer, follower, hasLedger, () -> hasAdvanced && queue.hasChain());
  }

  long checkpoint() {
    return checkpoint;
  }

  /// The slot to save for a restart, in case the stream's statuses have expired by then.
  long savedSlot() {
    return history.finalizedSlot() < 0 ? lastStatusSlot : checkpoint;
  }

  /// The slot up to which everything is `final` or in a gap; negative if it is unknown.
  private long position() {
    return Math.max(checkpoint, streamPosition());
  }

  /// The position in the stream's headers. A position beyond this node's newest slot is ignored,
  /// since it may be that of another cluster.
  private long streamPosition() {
    return Math.max(expiredSlot(), stream.position(Math.max(checkpoint, history.newestSlot())));
  }

  /// The slot after which a gap may be needed: [#position], except within [#lostRange]. Negative if
  /// it is unknown.
  private long trustedPosition() {
    return checkpoint + 1 < lostRange.upperEndpoint()
        ? Math.max(Math.max(checkpoint, expiredSlot()), lostRange.lowerEndpoint() - 1)
        : position();
  }

  /// See [StreamContents#expiredSlot]. A slot beyond the live blocks is ignored, since it may be
  /// that of another cluster.
  private long expiredSlot() {
    long newestLiveSlot = history.live().newestSlot();
    return newestLiveSlot >= 0 && stream.expiredSlot() > newestLiveSlot ? -1 : stream.expiredSlot();
  }

  /// Whether the slot's status was published and has expired, and no retained gap asks for it.
  private boolean isExpired(long slot) {
    return slot <= expiredSlot() && !stream.isInGap(slot);
  }

  /// Reads the end of the stream, and restarts the replays from there. Call after each connect.
  void onConnected() throws IOException, InterruptedException {
    follower.open(checkpoint);
    boolean hasLostMessages = follower.hasLostMessages();
    blocks.discard(slot -> hasLostMessages || isExpired(slot));
    if (streamPosition() >= 0) {
      checkpoint = Math.min(checkpoint, streamPosition());
    }
    boolean restartsAtFirstSlot = hasLostMessages && recoverFirstSlots();
    if (hasLostMessages && streamPosition() < 0) {
      checkpoint = Math.min(checkpoint, initialCheckpoint);
    }
    if (hasLedger) {
      checkpoint = Math.max(checkpoint, Math.min(expiredSlot(), history.finalizedSlot()));
      checkpoint = Math.min(checkpoint, stream.firstGapSlot() - 1);
      queue.rewindChain(checkpoint < 0 ? -1 : checkpoint + 1);
    }
    if (hasLostMessages || !hasConnected) {
      findResumeSlot(hasLostMessages, restartsAtFirstSlot);
      resumeLiveBlocks();
    }
    if (hasLostMessages) {
      follower.clearLoss();
      rollbacks.incrementAndGet();
      LOG.log(
          Level.WARNING,
          "NATS: the server lost acknowledged messages; publishing their slots as blocks or gaps");
    }
    hasConnected = true;
  }

  /// Recovers the slots of this process that precede what a loss has left in the stream. They are a
  /// permanent gap if a replay could evict newer messages, or repeat expired ones. Otherwise the
  /// checkpoint moves before the first slot that the stream is not known to cover.
  ///
  /// @return whether those slots are still to be published
  private boolean recoverFirstSlots() throws IOException, InterruptedException {
    long firstSlot = initialCheckpoint < 0 ? firstLiveSlot : initialCheckpoint + 1;
    boolean hasStatus = follower.lastStatusSlot() >= 0;
    boolean hasExpired = hasStatus && follower.hasRemovedMessages();
    boolean isPartlyKnown = hasExpired || (hasStatus && follower.denial().isPresent());
    if (firstSlot < 0 || (isPartlyKnown && !follower.isRecreated())) {
      return false; // only the end of the stream was lost
    }
    if (hasExpired || follower.hasSizeLimit()) {
      publishStreamLost(firstSlot);
      return false;
    }
    List<Range<Long>> lost = stream.unsettled(firstSlot, position());
    if (!lost.isEmpty()) {
      lostRange = lost.getFirst().span(lost.getLast());
      checkpoint = Math.min(checkpoint, lostRange.lowerEndpoint() - 1);
    }
    return true;
  }

  private void publishStreamLost(long firstSlot) throws IOException, InterruptedException {
    long lastSlot = position();
    if (!history.hasFinality()) {
      long endSlot = stream.firstReportedSlot().orElse(lastStatusSlot + 1);
      lastSlot = Math.max(lastSlot, Math.min(endSlot - 1, history.newestSlot()));
    }
    for (Range<Long> range : stream.unsettled(firstSlot, lastSlot)) {
      blocks.lostSlots.addAndGet(publishGap(range, NatsWriter.STREAM_LOST, true));
    }
  }

  /// Sets [#resumeSlot] to the slot after the stream's last block, or to an earlier lost one.
  private void findResumeSlot(boolean hasLostMessages, boolean restartsAtFirstSlot) {
    long lastSlot = follower.lastStatusSlot();
    if (lastSlot < 0) {
      lastSlot = hasLostMessages ? firstLiveSlot - 1 : lastStatusSlot;
    } else if (restartsAtFirstSlot
        && firstLiveSlot > 0
        && !stream.unreported(firstLiveSlot, firstLiveSlot).isEmpty()) {
      // Another publisher has recreated the stream.
      lastSlot = Math.min(lastSlot, firstLiveSlot - 1);
    }
    long firstSlot =
        Math.min(
            lastSlot < 0 ? Long.MAX_VALUE : lastSlot + 1,
            stream.firstOpenSlotAfter(stream.position(Long.MAX_VALUE)));
    if (hasLostMessages && firstLiveSlot > 0) {
      // A block that was published out of order can be lost although higher slots remain.
      long fromSlot = Math.max(firstLiveSlot, stream.firstReportedSlot().orElse(firstLiveSlot));
      for (Range<Long> range : stream.unreported(fromSlot, lastSlot)) {
        firstSlot = Math.min(firstSlot, range.lowerEndpoint());
      }
    }
    resumeSlot = firstSlot == Long.MAX_VALUE ? -1 : firstSlot;
    firstMissingSlot = -1;
    awaitsFirstBlock = false;
  }

  /// Arranges that the slots from [#resumeSlot] on are replayed or reported, unless the replay of
  /// the finalized chain does that.
  private void resumeLiveBlocks() {
    if (resumeSlot < 0 || queue.hasChain()) {
      return;
    }
    firstMissingSlot = resumeSlot;
    resumeSlot = -1;
    if (hasLedger && history.newestSlot() > 0) {
      queue.rewindLive(Math.min(firstMissingSlot, history.newestSlot() + 1));
    } else {
      awaitsFirstBlock = true;
    }
  }

  void publish(NatsEvent event) throws IOException, InterruptedException {
    follower.poll();
    switch (event) {
      case NatsEvent.Live(StreamEvent live) -> publishLive(live);
      case NatsEvent.FinalizedBlock entry -> {
        resumeSlot = entry.isFromLedger() ? resumeSlot : -1;
        long parent = entry.block().parent();
        if ((entry.isFromLedger() || !hasLedger || (checkpoint >= 0 && parent >= 0))
            && continuesChain(parent + 1, entry.block().slot())) {
          publishFinalized(entry);
        }
      }
      case NatsEvent.ChainGap(ChainEntry.Gap gap) -> {
        if (continuesChain(gap.firstSlot(), gap.lastSlot())) {
          publishChainGap(gap);
        }
      }
      case NatsEvent.ReplayGap(ChainEntry.Gap gap) -> {
        if (firstMissingSlot >= 0 || !queue.hasChain()) {
          publishMissing(Math.max(firstMissingSlot, gap.firstSlot()), gap.lastSlot());
        }
      }
      case NatsEvent.Reset _ -> {
        checkpoint = -1;
        initialCheckpoint = -1;
        lostRange = Range.closedOpen(-1L, -1L);
        resumeSlot = -1;
        firstMissingSlot = -1;
        awaitsFirstBlock = false;
        stream.clear();
        blocks.discard(_ -> true);
      }
    }
  }

  /// Publishes the queued messages. Call when no event is waiting.
  void flush() throws IOException, InterruptedException {
    resumeLiveBlocks();
    blocks.flush();
    follower.poll();
    lastStatusSlot = follower.lastStatusSlot() < 0 ? lastStatusSlot : follower.lastStatusSlot();
  }

  /// Whether a finalized block or gap with these slots comes next. With a ledger, a block arrives
  /// both live and from the replay, and only the copy that follows the checkpoint is accepted.
  private boolean continuesChain(long firstSlot, long lastSlot) {
    return !hasLedger || checkpoint < 0 || (firstSlot <= checkpoint + 1 && lastSlot > checkpoint);
  }

  private void publishLive(StreamEvent event) throws IOException, InterruptedException {
    long slot = event.slot();
    firstLiveSlot = firstLiveSlot < 0 ? slot : Math.min(firstLiveSlot, slot);
    if (event instanceof StreamEvent.Started started) {
      if (awaitsFirstBlock) {
        publishMissing(firstMissingSlot, started.parent());
        awaitsFirstBlock = false;
      }
    } else if (event instanceof StreamEvent.Gap(var gap, boolean _)) {
      long firstSlot = Math.max(gap.firstSlot(), trustedPosition() + 1);
      blocks.lostSlots.addAndGet(
          publishGaps(stream.unsettled(firstSlot, slot), gap.reason(), false));
    } else if (!stream.isDecided(slot) && !isExpired(slot) && (!hasAdvanced || slot > checkpoint)) {
      blocks.publishLive(event);
    }
  }

  private void publishFinalized(NatsEvent.FinalizedBlock event)
      throws IOException, InterruptedException {
    long slot = event.block().slot();
    long parent = event.block().parent() < 0 ? blocks.parent(slot) : event.block().parent();
    if (trustedPosition() >= 0) {
      publishUnlessFilled(() -> stream.unsettled(trustedPosition() + 1, parent), true);
    }
    if (isExpired(slot) || blocks.publishFinal(event)) {
      advance(parent + 1, slot);
    } else if (!hasLedger || !event.contents().isEmpty()) {
      blocks.recordLostSlot(slot);
      publishChainGap(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.OVERLOADED));
    } // Otherwise the block is no longer in memory, and the replay will deliver it.
  }

  private void publishChainGap(ChainEntry.Gap gap) throws IOException, InterruptedException {
    long firstSlot = trustedPosition() < 0 ? gap.firstSlot() : trustedPosition() + 1;
    long _ = publishGaps(stream.unsettled(firstSlot, gap.lastSlot()), gap.reason(), true);
    advance(gap.firstSlot(), gap.lastSlot());
  }

  private void advance(long firstSlot, long lastSlot) {
    initialCheckpoint = initialCheckpoint < 0 ? firstSlot - 1 : initialCheckpoint;
    checkpoint = lastSlot;
    hasAdvanced = true;
  }

  /// Publishes gaps for those of these slots that have no status.
  private void publishMissing(long firstSlot, long lastSlot)
      throws IOException, InterruptedException {
    while (writer.hasQueued()) {
      blocks.flush();
    }
    publishUnlessFilled(
        () -> stream.unreported(Math.max(firstSlot, trustedPosition() + 1), lastSlot), false);
  }

  /// Publishes gaps for slots that this node has missed. Another publisher may be about to supply
  /// them, so it gets some time first.
  private void publishUnlessFilled(Supplier<List<Range<Long>>> missing, boolean advancesPosition)
      throws IOException, InterruptedException {
    follower.awaitOtherPublishers(() -> missing.get().isEmpty());
    blocks.lostSlots.addAndGet(
        publishGaps(missing.get(), ChainEntry.Reason.NOT_STORED, advancesPosition));
  }

  /// Publishes a `gap` for each half-open range, and returns the number of their slots.
  private long publishGaps(
      List<Range<Long>> ranges, ChainEntry.Reason reason, boolean advancesPosition)
      throws IOException, InterruptedException {
    long slotCount = 0;
    for (Range<Long> range : ranges) {
      slotCount += publishGap(range, reason.label(), advancesPosition);
    }
    return slotCount;
  }

  private long publishGap(Range<Long> range, String reason, boolean advancesPosition)
      throws IOException, InterruptedException {
    long firstSlot = range.lowerEndpoint();
    long lastSlot = range.upperEndpoint() - 1;
    writer.publishGap(firstSlot, lastSlot, reason, advancesPosition);
    if (reason.equals(ChainEntry.Reason.NOT_STORED.label())
        || reason.equals(NatsWriter.STREAM_LOST)) {
      LOG.log(
          Level.WARNING,
          "NATS: published a gap in slots %d to %d (%s)".formatted(firstSlot, lastSlot, reason));
    }
    gaps.incrementAndGet();
    return lastSlot - firstSlot + 1;
  }
}
