package org.vexor.tpu.send;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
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
/// stream limits, congestion control and pacing allow. An attempt is one delivery of one
/// transaction to this leader. Confined to the connection's event loop, except where noted.
final class LeaderConnection implements ConnectionHandler, MessageSender.Outcome<PendingAttempt> {
  /// The maximum number of in-flight (unacknowledged) transactions.
  private static final int MAX_IN_FLIGHT = 4_096;

  /// An attempt is abandoned once this many connections have closed while it was in flight, because
  /// its transaction may be the reason why the leader closes them.
  private static final int MAX_CONNECTIONS_PER_ATTEMPT = 4;

  /// The probation period, which starts at a connection's first acknowledgement. Until it ends,
  /// acknowledgements are provisional and are not reported. A leader that rejects a client closes
  /// the connection right after the handshake, but its QUIC stack may have acknowledged the first
  /// streams by then.
  private static final Duration PROBATION = Duration.ofMillis(50);

  /// A connection that has lasted this long was not rejected by its leader.
  private static final long ADMISSION_NS = 500_000_000;

  private final TargetQueue queue;
  private final PendingTable pendingTable;
  private final Predicate<TpuTarget> isAllowed;
  private final AtomicBoolean isWakeupPending = new AtomicBoolean();
  private final Runnable pumpTask = this::pumpAndFlush;
  private final Runnable pacingTask = this::onPacingTimer;
  private Optional<QuicConnection> connection = Optional.empty();
  private Optional<MessageSender<PendingAttempt>> sender = Optional.empty();

  /// An attempt that was dequeued, but that the connection has not accepted yet.
  private @Nullable PendingAttempt heldAttempt;

  /// The attempts that the connection accepted at the time [#offeredNs], and that have not yet been
  /// reported as sent. Reporting is deferred to [#reportSent], so that the sender's listener does
  /// not delay the packets.
  private final List<PendingAttempt> unreported = new ArrayList<>();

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

  private record ProvisionalAck(PendingAttempt attempt, long elapsedNs) {}

  /// Creates a connection.
  ///
  /// @param isAllowed selects the targets that may receive transactions. Every transaction is
  ///   written by a connection, so this is where leader filters are enforced.
  LeaderConnection(TargetQueue queue, Predicate<TpuTarget> isAllowed) {
    this.isAllowed = isAllowed;
    this.queue = queue;
    this.pendingTable = queue.table();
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
      pendingTable.onSent(unreported.get(i), offeredNs);
    }
    unreported.clear();
  }

  /// Ends the probation period, and reports the provisional acknowledgements as final.
  private void endProbation() {
    onProbation = false;
    provisionalAcks.forEach(ack -> pendingTable.onAcknowledged(ack.attempt(), ack.elapsedNs()));
    provisionalAcks.clear();
  }

  /// Closes the connection if acknowledgements are outstanding and no packet has arrived within
  /// `timeout`. Otherwise an unresponsive leader would be noticed only at QUIC's idle timeout.
  /// Thread-safe once the connection is registered with its queue.
  void closeOnAckTimeout(long nowNs, Duration timeout) {
    if (awaitsAck && nowNs - lastReceivedNs > timeout.toNanos()) {
      connection.orElseThrow().close(0, "no acknowledgement for " + timeout.toSeconds() + " s");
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
    MessageSender<PendingAttempt> messageSender = sender.get();
    messageSender.pollOutcomes();
    offerQueuedAttempts(messageSender);
    if (messageSender.inFlight() > 0 && !awaitsAck) {
      lastReceivedNs = System.nanoTime();
    }
    awaitsAck = messageSender.inFlight() > 0;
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

  private void offerQueuedAttempts(MessageSender<PendingAttempt> messageSender) {
    if (!queue.isActive(this)) {
      requeueHeld();
      return;
    }
    long nowNs = System.nanoTime();
    offeredNs = nowNs;
    streamPacer.update(messageSender.credit(), messageSender.inFlight(), nowNs);
    while (true) {
      PendingAttempt next = heldAttempt == null ? queue.waiting().poll() : heldAttempt;
      heldAttempt = next;
      if (next == null) {
        return;
      }
      if (checkSendable(next)) {
        byte[] bytes = next.bytes();
        if (!pacerAllows(nowNs) || messageSender.offer(next, bytes, nowNs) != Taken.YES) {
          return;
        }
        streamPacer.onSent(nowNs);
        if (pacer.isPresent()) {
          pacer.get().onSent(bytes.length, nowNs);
        }
        unreported.add(next);
      }
      heldAttempt = null;
    }
  }

  /// Returns whether the attempt should still be sent. If not, reports it as lost.
  private boolean checkSendable(PendingAttempt attempt) {
    if (attempt.pending().isEndedOrPaused()) {
      pendingTable.onLost(attempt, LossReason.NO_LONGER_WANTED, "");
      return false;
    }
    if (pendingTable.isStale(attempt.pending().request())) {
      pendingTable.onLost(attempt, LossReason.STALE, "");
      return false;
    }
    if (!isAllowed.test(attempt.target())) {
      pendingTable.onLost(attempt, LossReason.NO_LONGER_WANTED, "the leader is excluded");
      return false;
    }
    return true;
  }

  @Override
  public void acknowledged(PendingAttempt attempt, long acceptedNs) {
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
      pendingTable.onAcknowledged(attempt, elapsedNs);
    }
  }

  @Override
  public void stopped(PendingAttempt attempt, long acceptedNs) {
    pendingTable.onLost(attempt, LossReason.STOPPED, "");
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
    provisionalAcks.forEach(ack -> requeueOrFail(ack.attempt(), reason, code, nowNs));
    provisionalAcks.clear();
    if (sender.isPresent()) {
      MessageSender<PendingAttempt> closedSender = sender.get();
      sender = Optional.empty();
      while (closedSender.inFlight() > 0) {
        requeueOrFail(closedSender.abandon(), reason, code, nowNs);
      }
    }
  }

  /// Returns [#heldAttempt], if any, to the queue, for the next active connection.
  private void requeueHeld() {
    PendingAttempt unsent = heldAttempt;
    heldAttempt = null;
    if (unsent != null) {
      queue.add(unsent);
    }
  }

  private void requeueOrFail(
      PendingAttempt attempt, CloseReason reason, CloseCode code, long nowNs) {
    if (!code.isRetryable()) {
      pendingTable.onLost(attempt, LossReason.INVALID, reason.toString());
    } else if (attempt.closedConnections() + 1 >= MAX_CONNECTIONS_PER_ATTEMPT
        || attempt.pending().hasEnded()) {
      pendingTable.onLost(attempt, LossReason.CONNECTION_LOST, reason.toString());
    } else {
      pendingTable.onRequeued(attempt, reason.toString());
      queue.add(attempt.retry(nowNs));
    }
  }
}
