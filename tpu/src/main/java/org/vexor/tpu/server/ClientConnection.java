package org.vexor.tpu.server;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.vexor.quic.CloseReason;
import org.vexor.quic.MessageHandler;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.message.MessageReceiver;
import org.vexor.solana.Pubkey;

/// The TPU server's state for one client connection. Confined to the connection's event loop,
/// except where noted. [#stake], [#isStaked] and [#peerKey] may be read from any thread once the
/// connection is open.
final class ClientConnection implements MessageHandler {
  private final TpuServer server;
  private Optional<QuicConnection> connection = Optional.empty();
  private Optional<MessageReceiver> receiver = Optional.empty();
  private Optional<Quota> quota = Optional.empty();
  private TransactionOrigin origin;
  private boolean isResumeScheduled;

  ClientConnection(TpuServer server, TransactionOrigin initialOrigin) {
    this.server = server;
    this.origin = initialOrigin;
  }

  boolean isStaked() {
    return origin.stake() > 0;
  }

  long stake() {
    return origin.stake();
  }

  /// Returns the key under which connections are counted for the per-peer limit: the identity of a
  /// staked client, or the IP address of an unstaked one.
  Object peerKey() {
    return isStaked() ? origin.identity().orElseThrow() : origin.remote().getAddress();
  }

  @Override
  public void opened(QuicConnection newConnection, MessageReceiver messageReceiver) {
    Optional<Pubkey> identity =
        newConnection.peer().ed25519().map(publicKey -> Pubkey.of(publicKey.bytes()));
    long stake = identity.map(server::effectiveStake).orElse(0L);
    origin = new TransactionOrigin(newConnection.remoteAddress(), identity, stake);
    connection = Optional.of(newConnection);
    receiver = Optional.of(messageReceiver);
    if (server.admit(this, newConnection)) {
      quota = Optional.of(server.newQuota(stake));
      boolean _ = messageReceiver.read(System.nanoTime());
    }
  }

  @Override
  public int allowance() {
    return quota.isPresent() ? quota.get().allowance(System.nanoTime()) : 0;
  }

  /// Called when the stream quota is used up. Schedules a read for the start of the next throttling
  /// window.
  @Override
  public void exhausted() {
    if (!isResumeScheduled && quota.isPresent() && connection.isPresent()) {
      isResumeScheduled = true;
      server.counters().add(ServerEvent.THROTTLED);
      long delayNs = quota.get().timeToNextWindowNs(System.nanoTime());
      connection.get().schedule(this::resumeReading, Duration.ofNanos(delayNs));
    }
  }

  private void resumeReading() {
    isResumeScheduled = false;
    if (receiver.isPresent()) {
      boolean hasMoreStreams = receiver.get().read(System.nanoTime());
      receiver.get().flush();
      if (hasMoreStreams) {
        exhausted();
      }
    }
  }

  @Override
  public void message(ByteBuffer bytes) {
    quota.ifPresent(Quota::recordStream);
    server.counters().addReceived(bytes.remaining());
    server.receiver().received(bytes, origin);
  }

  @Override
  public void refused(Refusal reason) {
    quota.ifPresent(Quota::recordStream);
    switch (reason) {
      case EMPTY -> closeForInvalidStream(ServerEvent.EMPTY);
      case TOO_LARGE -> closeForInvalidStream(ServerEvent.TOO_LARGE);
      case RESET -> server.counters().add(ServerEvent.RESET);
      case TOO_SLOW -> server.counters().add(ServerEvent.TOO_SLOW);
    }
  }

  private void closeForInvalidStream(ServerEvent event) {
    server.counters().add(event);
    close(ServerClose.INVALID_STREAM);
  }

  /// Closes the connection. Thread-safe once the connection is open.
  void close(ServerClose reason) {
    connection.ifPresent(
        openConnection -> openConnection.close(reason.code(), reason.reasonPhrase()));
  }

  /// Closes the connection, and returns a stage that completes when it has closed. Thread-safe once
  /// the connection is open.
  CompletionStage<CloseReason> closeAsync(ServerClose reason) {
    close(reason);
    return connection.orElseThrow().closed();
  }

  /// Schedules a task on the event loop that stops the streams that have timed out. Thread-safe
  /// once the connection is open.
  void scheduleStreamExpiry() {
    if (connection.isPresent()) {
      boolean _ = connection.get().execute(this::expireStreams);
    }
  }

  private void expireStreams() {
    receiver.ifPresent(messageReceiver -> messageReceiver.expire(System.nanoTime()));
  }

  @Override
  public void closed(QuicConnection closedConnection, CloseReason reason) {
    receiver = Optional.empty();
    server.onConnectionClosed(this);
  }
}
