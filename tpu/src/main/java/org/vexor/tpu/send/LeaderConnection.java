package org.vexor.tpu.send;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.vexor.quic.CloseReason;
import org.vexor.quic.ConnectionHandler;
import org.vexor.quic.ConnectionStatistics;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicStream;
import org.vexor.quic.StreamReceiver;
import org.vexor.quic.message.MessageSender;
import org.vexor.quic.message.MessageSender.Taken;

/// One QUIC connection to a target leader. It sends the attempts in the target's queue as far as
/// stream limits, congestion control and pacing allow. Confined to the connection's event loop,
/// except where noted.
final class LeaderConnection implements ConnectionHandler, MessageSender.Outcome<SendAttempt> {
  /// The maximum number of in-flight (unacknowledged) transactions.
  private static final int MAX_IN_FLIGHT = 4_096;

  /// An attempt is abandoned once this many of its writes have failed, because its transaction may
  /// be the reason.
  private static final int MAX_WRITES_PER_ATTEMPT = 4;

  /// A stream is reset after this long if a later one is acknowledged. Firedancer evicts incomplete
  /// transactions, and never acknowledges the rest of them.
  private static final long OVERTAKEN_NS = 800_000_000;

  /// The probation period, which starts at a connection's first acknowledgement. Until it ends,
  /// acknowledgements are provisional and are not reported. A leader that rejects a client closes
  /// the connection right after the handshake, but its QUIC stack may have acknowledged the first
  /// streams by then.
  private static final Duration PROBATION = Duration.ofMillis(50);

  /// A connection that has lasted this long was not rejected by its leader.
  private static final long ADMISSION_NS = 500_000_000;

  private final TargetQueue queue;
  private final SenderCounters counters;
  private final Duration ackTimeout;
  private final AtomicBoolean isWakeupPending = new AtomicBoolean();
  private final Runnable pumpTask = this::pumpAndFlush;
  private final Runnable pacingTask = this::onPacingTimer;
  private Optional<QuicConnection> connection = Optional.empty();
  private Optional<MessageSender<SendAttempt>> sender = Optional.empty();

  /// An attempt that was dequeued, but that the connection has not accepted yet.
  private @Nullable SendAttempt heldAttempt;

  /// The attempts that the connection accepted at the time [#offeredNs], and that have not yet been
  /// reported as sent. Reporting is deferred to [#reportSent], so that the sender's listener does
  /// not delay the packets.
  private final List<SendAttempt> unreported = new ArrayList<>();

  private long offeredNs;

  private final List<ProvisionalAck> provisionalAcks = new ArrayList<>();
  private Optional<Pacer> pacer = Optional.empty();
  private final StreamPacer streamPacer = new StreamPacer(System.nanoTime());
  private boolean isPacingTimerSet;
  private boolean onProbation = true;

  /// The start of the acknowledgement timeout: when a packet last arrived, or when the connection
  /// began to wait for an acknowledgement, whichever is later.
  private volatile long lastReceivedNs;

  private volatile boolean awaitsAck;
  private volatile long openedNs;

  private volatile long acknowledgedNs;
  private volatile boolean hasAcknowledged;

  private record ProvisionalAck(SendAttempt attempt, long elapsedNs) {}

  LeaderConnection(TargetQueue queue, Duration ackTimeout) {
    this.ackTimeout = ackTimeout;
    this.queue = queue;
    this.counters = queue.counters();
  }

  @Override
  public void opened(QuicConnection newConnection) {
    connection = Optional.of(newConnection);
    sender = Optional.of(newConnection.messages(MAX_IN_FLIGHT, this));
    openedNs = System.nanoTime();
    lastReceivedNs = openedNs;
    newConnection.onTurn(this::onPackets);
    updatePacer();
    queue.opened(this);
    pumpAndFlush();
  }

  private void onPackets() {
    lastReceivedNs = System.nanoTime();
    pump();
    reportSent();
  }

  /// Reports the attempts in [#unreported] as sent.
  private void reportSent() {
    for (int i = 0; i < unreported.size(); i++) {
      counters.onSent(unreported.get(i), offeredNs);
    }
    unreported.clear();
  }

  /// Ends the probation period, and reports the provisional acknowledgements as final.
  private void endProbation() {
    onProbation = false;
    provisionalAcks.forEach(ack -> counters.onAcknowledged(ack.attempt(), ack.elapsedNs()));
    provisionalAcks.clear();
  }

  /// Closes the connection if acknowledgements are outstanding and no packet has arrived within the
  /// timeout. Otherwise an unresponsive leader would be noticed only at QUIC's idle timeout.
  /// Thread-safe once the connection is registered with its queue.
  void checkTimeouts(long nowNs) {
    if (awaitsAck && nowNs - lastReceivedNs > ackTimeout.toNanos()) {
      connection.orElseThrow().close(0, "no acknowledgement for " + ackTimeout.toSeconds() + " s");
    } else if (awaitsAck) {
      wake(); // a stream can become overdue while no packet arrives
    }
  }

  /// The leader's latest responses; none while it may still reject the connection. Thread-safe once
  /// the connection is registered with its queue.
  LeaderLink link() {
    boolean isAdmitted = System.nanoTime() - openedNs >= ADMISSION_NS;
    long receivedNs = lastReceivedNs;
    return new LeaderLink(
        isAdmitted && hasAcknowledged ? OptionalLong.of(acknowledgedNs) : OptionalLong.empty(),
        isAdmitted && !awaitsAck ? OptionalLong.of(receivedNs) : OptionalLong.empty(),
        isAdmitted ? "connected, but nothing is acknowledged" : "connecting");
  }

  /// Schedules sending on the event loop. Thread-safe once the connection is registered with its
  /// queue.
  void wake() {
    if (!isWakeupPending.get() && isWakeupPending.compareAndSet(false, true)) {
      boolean _ = connection.orElseThrow().execute(pumpTask);
    }
  }

  private void pumpAndFlush() {
    isWakeupPending.set(false);
    pump();
    sender.ifPresent(MessageSender::flush);
    reportSent();
  }

  /// Processes acknowledgements and stopped streams, which frees capacity, and then passes queued
  /// attempts to the connection. It does not flush the connection.
  private void pump() {
    if (sender.isEmpty()) {
      return;
    }
    MessageSender<SendAttempt> messageSender = sender.get();
    messageSender.pollOutcomes();
    resetOverdueStreams(messageSender);
    offerQueuedAttempts(messageSender);
    if (messageSender.inFlight() > 0 && !awaitsAck) {
      lastReceivedNs = System.nanoTime();
    }
    awaitsAck = messageSender.inFlight() > 0;
  }

  /// Queues the attempts again whose streams the leader ignores. Without a later acknowledgement,
  /// the timeout counts up to the last packet, since a silent leader needs a new connection.
  private void resetOverdueStreams(MessageSender<SendAttempt> messageSender) {
    while (messageSender.inFlight() > 0) {
      long nowNs = System.nanoTime();
      Optional<SendAttempt> overdue =
          messageSender.resetOverdue(nowNs - OVERTAKEN_NS, lastReceivedNs - ackTimeout.toNanos());
      if (overdue.isEmpty()) {
        return;
      }
      requeueOrFail(overdue.get(), LossReason.UNACKNOWLEDGED, "", nowNs);
      messageSender.pollOutcomes();
    }
  }

  /// Returns whether the pacers allow another transaction now. If not, sending resumes on a timer.
  private boolean pacerAllows(long nowNs) {
    if (pacingDelayNs(nowNs) == 0) {
      return true;
    }
    if (!isPacingTimerSet) {
      isPacingTimerSet = true;
      // Reading the statistics allocates memory, so the pacing rate is refreshed only when it would
      // delay a transaction.
      updatePacer();
      connection.orElseThrow().schedule(pacingTask, Duration.ofNanos(pacingDelayNs(nowNs)));
    }
    return false;
  }

  private long pacingDelayNs(long nowNs) {
    return Math.max(streamPacer.delayNs(nowNs), pacer.isEmpty() ? 0 : pacer.get().delayNs(nowNs));
  }

  private void onPacingTimer() {
    isPacingTimerSet = false;
    pumpAndFlush();
  }

  /// Passes the connection's statistics to the pacer. On the event loop they are available at once,
  /// unless the connection has closed.
  private void updatePacer() {
    var _ = connection.orElseThrow().statistics().thenAccept(this::updatePacer);
  }

  private void updatePacer(ConnectionStatistics statistics) {
    if (pacer.isPresent()) {
      pacer.get().update(statistics.congestionWindowBytes(), statistics.rttNs());
    } else {
      pacer =
          Optional.of(
              new Pacer(statistics.congestionWindowBytes(), statistics.rttNs(), System.nanoTime()));
    }
  }

  private void offerQueuedAttempts(MessageSender<SendAttempt> messageSender) {
    if (!queue.isActive(this)) {
      requeueHeld();
      return;
    }
    long nowNs = System.nanoTime();
    offeredNs = nowNs;
    streamPacer.update(messageSender.credit(), messageSender.inFlight(), nowNs);
    while (true) {
      SendAttempt next = heldAttempt == null ? queue.waiting().poll() : heldAttempt;
      heldAttempt = next;
      if (next == null) {
        return;
      }
      if (next.isWanted()) {
        byte[] bytes = next.bytes();
        if (!pacerAllows(nowNs) || messageSender.offer(next, bytes, nowNs) != Taken.YES) {
          return;
        }
        streamPacer.onSent(nowNs);
        if (pacer.isPresent()) {
          pacer.get().onSent(bytes.length, nowNs);
        }
        unreported.add(next);
      } else {
        counters.onLost(next, LossReason.NO_LONGER_WANTED, "");
      }
      heldAttempt = null;
    }
  }

  @Override
  public void acknowledged(SendAttempt attempt, long acceptedNs) {
    long nowNs = System.nanoTime();
    acknowledgedNs = nowNs;
    hasAcknowledged = true;
    long elapsedNs = nowNs - acceptedNs;
    if (onProbation) {
      if (provisionalAcks.isEmpty()) {
        connection.orElseThrow().schedule(this::endProbation, PROBATION);
      }
      provisionalAcks.add(new ProvisionalAck(attempt, elapsedNs));
    } else {
      counters.onAcknowledged(attempt, elapsedNs);
    }
  }

  @Override
  public void stopped(SendAttempt attempt, long acceptedNs) {
    counters.onLost(attempt, LossReason.STOPPED, "");
  }

  @Override
  public StreamReceiver streamOpened(QuicStream stream) {
    return StreamReceiver.DISCARD;
  }

  @Override
  public void closed(QuicConnection closedConnection, CloseReason reason) {
    reportSent();
    queue.closed(this, reason.toString());
    CloseCode code = CloseCode.of(reason);
    long nowNs = System.nanoTime();
    requeueHeld();
    // Without a TPU close code the leader did not reject this client, so the provisional
    // acknowledgements are valid.
    if (code == CloseCode.OTHER) {
      endProbation();
    }
    provisionalAcks.forEach(ack -> onClosed(ack.attempt(), reason, code, nowNs));
    provisionalAcks.clear();
    if (sender.isPresent()) {
      MessageSender<SendAttempt> closedSender = sender.get();
      sender = Optional.empty();
      while (closedSender.inFlight() > 0) {
        onClosed(closedSender.abandon(), reason, code, nowNs);
      }
    }
  }

  /// Returns [#heldAttempt], if any, to the queue, for the next active connection.
  private void requeueHeld() {
    SendAttempt unsent = heldAttempt;
    heldAttempt = null;
    if (unsent != null) {
      queue.add(unsent);
    }
  }

  private void onClosed(SendAttempt attempt, CloseReason reason, CloseCode code, long nowNs) {
    if (code.isRetryable()) {
      requeueOrFail(attempt, LossReason.CONNECTION_LOST, reason.toString(), nowNs);
    } else {
      counters.onLost(attempt, LossReason.INVALID, reason.toString());
    }
  }

  private void requeueOrFail(SendAttempt attempt, LossReason reason, String detail, long nowNs) {
    if (++attempt.failedWrites >= MAX_WRITES_PER_ATTEMPT || !attempt.isWanted()) {
      counters.onLost(attempt, reason, detail);
    } else {
      counters.onRequeued(attempt, reason, detail);
      attempt.queuedNs = nowNs;
      queue.add(attempt);
    }
  }
}
