package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps [StreamContents] up to date, from this node's acknowledgements and from a consumer of the
/// stream's headers. If the server denies reads, only the acknowledgements remain, and [#denial]
/// says so. Not thread-safe, except for that method.
final class StreamFollower {
  private static final System.Logger LOG = System.getLogger(StreamFollower.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// How many slots early the consumer starts, since a block's batches precede its statuses.
  private static final int MARGIN_SLOTS = 64;

  /// The search for the consumer's start ends at this precision, in messages.
  private static final int SEARCH_PRECISION = 1_024;

  /// The stream is assumed to retain this many messages: a few seconds on mainnet.
  private static final int RECENT_MESSAGES = 256;

  /// No other publisher is active if the stream is silent for this long.
  private static final Duration SILENCE = Duration.ofMillis(500);

  private static final Duration MAX_WAIT_FOR_OTHERS = Duration.ofSeconds(3);

  final StreamContents contents = new StreamContents();

  private final Broker broker;
  private final String subjectPrefix;
  private volatile Optional<IOException> denial = Optional.empty();
  private boolean isFollowing;

  /// The known message with the highest sequence number.
  private Broker.Envelope newest = new Broker.Envelope(0, Map.of());

  /// The highest sequence number that was read or deliberately skipped, on any connection.
  private long followedSequence;

  /// Whether the next status follows messages that were removed before this node read them.
  private boolean isAfterRemoval;

  /// The stream's creation time; null before the first connection.
  private @Nullable Instant created;

  private boolean hasSizeLimit;
  private boolean hasLostMessages;
  private boolean isRecreated;
  private long firstSequence;
  private long lastStatusSlot = -1;

  StreamFollower(Broker broker, String subjectPrefix) {
    this.broker = broker;
    this.subjectPrefix = subjectPrefix;
  }

  /// Reads the stream from shortly before the status of `slot`, or before the last status if that
  /// is earlier or `slot` is negative. After a loss, a stream that is new or has removed nothing is
  /// read whole. Call after each connect.
  void open(long slot) throws IOException, InterruptedException {
    Broker.StreamInfo info = broker.streamInfo();
    firstSequence = info.firstSequence();
    hasSizeLimit = info.hasSizeLimit();
    boolean isNewStream = created != null && !created.equals(info.created());
    contents.clearGaps();
    isFollowing = false;
    if (hasLostMessages || isNewestLost(info, isNewStream)) {
      hasLostMessages = true;
      isRecreated |= isNewStream;
      contents.clear();
      newest = new Broker.Envelope(0, Map.of());
      lastStatusSlot = -1;
      followedSequence = 0;
      isAfterRemoval = false;
    }
    created = info.created();
    try {
      read(info, slot, isRecreated || (hasLostMessages && !hasRemovedMessages()));
      denial = Optional.empty();
    } catch (Broker.ReadDeniedException e) {
      onDenied(e);
    }
  }

  /// Whether the server has lost the newest known message. The stream's creation time decides only
  /// if that message cannot be read, since the servers of a cluster may report different times.
  private boolean isNewestLost(Broker.StreamInfo info, boolean isNewStream)
      throws IOException, InterruptedException {
    if (newest.sequence() == 0 || info.lastSequence() < newest.sequence()) {
      return newest.sequence() > 0;
    }
    try {
      return broker
          .first(subjectPrefix + ".>", newest.sequence())
          .filter(stored -> stored.sequence() == newest.sequence())
          .map(stored -> !stored.id().equals(newest.id()))
          .orElse(isNewStream);
    } catch (Broker.ReadDeniedException e) {
      onDenied(e);
      return isNewStream;
    }
  }

  /// Whether [#open] has found that the server lost messages, until [#clearLoss]. JetStream
  /// acknowledges a message before it is on disk, so a power failure can do that.
  boolean hasLostMessages() {
    return hasLostMessages;
  }

  /// Whether the server has lost the whole stream, which was then created again.
  boolean isRecreated() {
    return isRecreated;
  }

  /// Records that the caller has handled the loss.
  void clearLoss() {
    hasLostMessages = false;
    isRecreated = false;
  }

  boolean hasSizeLimit() {
    return hasSizeLimit;
  }

  private void read(Broker.StreamInfo info, long slot, boolean readsAll)
      throws IOException, InterruptedException {
    if (info.firstSequence() > followedSequence + 1) {
      // The consumer reveals this too, but it may start later or be denied.
      broker
          .first(subjectPrefix + ".slots", info.firstSequence())
          .ifPresent(contents::addAfterRemoval);
    }
    broker.last(subjectPrefix + ".slots").ifPresent(this::add);
    long startSlot = (slot < 0 ? lastStatusSlot : Math.min(slot, lastStatusSlot)) - MARGIN_SLOTS;
    long startSequence = readsAll ? 1 : search(info, startSlot);
    long pendingCount = broker.follow(startSequence);
    if (startSequence > info.firstSequence()) {
      followedSequence = Math.max(followedSequence, startSequence - 1);
    }
    for (; pendingCount > 0; pendingCount--) {
      addFollowed(broker.next(TIMEOUT).orElseThrow(StreamFollower::timeout));
    }
    followedSequence = Math.max(info.lastSequence(), newest.sequence());
    isFollowing = true;
  }

  /// Returns a sequence number before the statuses of `slot`, by binary search. Statuses are only
  /// roughly ordered by slot, but the server discards what is published again after a late start.
  private long search(Broker.StreamInfo info, long slot) throws IOException, InterruptedException {
    long low = Math.max(1, info.firstSequence());
    long high = info.lastSequence();
    while (high - low > SEARCH_PRECISION) {
      long middle = (low + high) >>> 1;
      Optional<Broker.Envelope> status = broker.first(subjectPrefix + ".slots", middle);
      if (status.isPresent() && StreamContents.statusSlot(status.get()).orElse(-1) < slot) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static IOException timeout() {
    return new IOException("timeout waiting for the consumer that follows the stream");
  }

  private void onDenied(Broker.ReadDeniedException e) {
    String reason =
        "cannot read the stream, so other publishers' messages go unnoticed: " + e.getMessage();
    if (denial.isEmpty()) {
      LOG.log(Level.WARNING, "NATS: " + reason + "; " + NatsSession.advice(e));
    }
    denial = Optional.of(new Broker.ReadDeniedException(reason));
    isFollowing = false;
  }

  /// Records a message that is known to be in the stream.
  void add(Broker.Envelope message) {
    contents.add(message);
    if (message.sequence() > newest.sequence()) {
      newest = message;
    }
    lastStatusSlot = StreamContents.statusSlot(message).orElse(lastStatusSlot);
  }

  private void addFollowed(Broker.Envelope message) throws IOException {
    if (message.sequence() > followedSequence) {
      isAfterRemoval |= message.sequence() > followedSequence + 1 && isRemovedBefore(message);
      isAfterRemoval = isAfterRemoval && contents.addAfterRemoval(message);
      followedSequence = message.sequence();
    }
    add(message);
  }

  /// Whether the stream has removed every earlier message. A skipped sequence number alone does not
  /// show that, since an operator or a per-subject limit can delete a message in the middle.
  private boolean isRemovedBefore(Broker.Envelope message) throws IOException {
    if (firstSequence < message.sequence()) {
      firstSequence = broker.streamInfo().firstSequence();
    }
    return firstSequence >= message.sequence();
  }

  /// Records the next message of the stream, and returns whether one arrived in time.
  private boolean next(Duration timeout) throws IOException, InterruptedException {
    try {
      Optional<Broker.Envelope> message = isFollowing ? broker.next(timeout) : Optional.empty();
      if (message.isPresent()) {
        addFollowed(message.get());
      }
      return message.isPresent();
    } catch (Broker.ReadDeniedException e) {
      onDenied(e);
      return false;
    }
  }

  /// Records the messages that have arrived, without waiting.
  void poll() throws IOException, InterruptedException {
    while (next(Duration.ZERO)) {}
  }

  /// Waits for all messages up to the last one that was acknowledged to this node. They arrive
  /// together with the acknowledgement, so this costs no round trip.
  void catchUp() throws IOException, InterruptedException {
    while (isFollowing && followedSequence < newest.sequence()) {
      if (!next(TIMEOUT) && isFollowing) {
        throw timeout();
      }
    }
  }

  /// Follows the stream for a short time, until `isDone` or until no other publisher is active.
  void awaitOtherPublishers(BooleanSupplier isDone) throws IOException, InterruptedException {
    long deadlineNs = System.nanoTime() + MAX_WAIT_FOR_OTHERS.toNanos();
    while (!isDone.getAsBoolean() && System.nanoTime() - deadlineNs < 0 && next(SILENCE)) {}
  }

  /// The highest sequence number that is known to be in use.
  long newestSequence() {
    return newest.sequence();
  }

  /// Updates [#isRemoved] if a slot has old batches, as after a delay of finality.
  void checkRetention(long slot) throws IOException {
    if (contents.slot(slot).batches.values().stream()
        .anyMatch(batch -> newest.sequence() - batch.sequence() > RECENT_MESSAGES)) {
      firstSequence = broker.streamInfo().firstSequence();
    }
  }

  /// Whether the stream's limits are known to have removed this message. The server may still
  /// discard a copy as a duplicate.
  boolean isRemoved(long sequence) {
    return sequence < firstSequence;
  }

  /// Whether the stream's limits are known to have removed any message.
  boolean hasRemovedMessages() {
    return isRemoved(1);
  }

  /// The slot of the status that was recorded last; negative if there is none.
  long lastStatusSlot() {
    return lastStatusSlot;
  }

  /// Why the stream cannot be read; empty if it can. Thread-safe.
  Optional<IOException> denial() {
    return denial;
  }
}
