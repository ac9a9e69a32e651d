package org.vexor.masque.client;

import io.netty.channel.EventLoop;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.masque.link.DialException;
import org.vexor.masque.link.Dialer;
import org.vexor.masque.link.LinkRace;
import org.vexor.masque.link.ProxyLink;
import org.vexor.quic.cache.Backoff;

/// Opens the connections that [ProxyConnections] needs, and retries with backoff. Confined to the
/// client's control event loop.
final class LinkOpener {
  private static final Duration REDIAL_INTERVAL = Duration.ofMillis(400);

  /// The number of extra connection attempts that [#redial] makes in the first seconds of an
  /// outage. In a longer outage, only the regular retries with backoff continue.
  private static final int MAX_REDIALS = 8;

  private final ProxyConnections connections;
  private final EventLoop controlLoop;
  private final ClientTimeouts timeouts;
  private final List<Dialer> dialers;
  private final StatusPublisher status;
  private final Failback failback;
  private final Backoff backoff;
  private Optional<LinkRace> race = Optional.empty();
  private boolean isDialing;
  private int consecutiveFailures;

  /// @param dialers the dialers, in order of preference
  LinkOpener(
      ProxyConnections connections,
      List<Dialer> dialers,
      StatusPublisher status,
      Failback failback) {
    this.connections = connections;
    this.dialers = dialers;
    this.status = status;
    this.failback = failback;
    controlLoop = connections.controlLoop();
    timeouts = connections.options().timeouts();
    backoff = new Backoff(timeouts.initialBackoff(), timeouts.maxBackoff(), new SecureRandom());
  }

  private boolean needsConnection() {
    return !connections.isClosed() && connections.linkCount() == 0;
  }

  private List<Dialer> dialOrder() {
    return failback.prefersFallback() ? dialers.reversed() : dialers;
  }

  /// Races the dialers against each other, unless a connection exists or is being opened. Retries
  /// with backoff if all of them fail.
  void race() {
    if (isDialing || !needsConnection()) {
      return;
    }
    isDialing = true;
    // TCP and TLS take more round trips than QUIC, so they need a longer head start.
    Duration headStart =
        failback.prefersFallback() ? timeouts.livenessTimeout() : timeouts.tcpFallbackDelay();
    var newRace = new LinkRace(controlLoop, dialOrder(), headStart, new RaceOutcome());
    race = Optional.of(newRace);
    newRace.start();
  }

  private final class RaceOutcome implements LinkRace.Outcome {
    @Override
    public void won(ProxyLink link) {
      isDialing = false;
      consecutiveFailures = 0;
      connections.onConnected(link);
    }

    @Override
    public void better(ProxyLink link) {
      onSpareLink(link);
    }

    @Override
    public void failed(Dialer dialer, String reason) {
      status.dialFailed(dialer.name(), reason);
      if (!dialer.equals(dialers.getFirst())) {
        failback.onFallbackFailure();
      }
    }

    @Override
    public void lost(String reason) {
      isDialing = false;
      if (needsConnection()) { // An earlier dial may have succeeded meanwhile.
        consecutiveFailures++;
        status.unreachable(reason);
        schedule(backoff.pause(consecutiveFailures), LinkOpener.this::race);
      }
    }
  }

  private void schedule(Duration delay, Runnable task) {
    var _ = controlLoop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Connects again without backoff, after the last active connection was lost.
  void reconnect() {
    cancelRace();
    race();
    redial(MAX_REDIALS);
  }

  void cancelRace() {
    race.ifPresent(LinkRace::cancel);
    isDialing = false;
    consecutiveFailures = 0;
  }

  /// Starts up to `remainingAttempts` extra connection attempts at short intervals, until a
  /// connection exists. This speeds up reconnecting to a proxy that is restarting: the first QUIC
  /// Initial packet is lost, and QUIC retransmits it only after one second and again after three.
  private void redial(int remainingAttempts) {
    schedule(
        REDIAL_INTERVAL,
        () -> {
          if (!needsConnection() || remainingAttempts == 0) {
            return;
          }
          var _ = dialOrder().getFirst().dial().thenAcceptAsync(this::onSpareLink, controlLoop);
          redial(remainingAttempts - 1);
        });
  }

  /// Keeps a new connection only if no active one has the same or a more preferred HTTP version.
  private void onSpareLink(ProxyLink link) {
    if (needsConnection()) {
      cancelRace();
    } else if (!connections.isImprovement(link)) {
      link.close("another connection was established first");
      return;
    }
    connections.onConnected(link);
  }

  /// Tries to connect over the preferred HTTP version while a fallback version is in use.
  void dialPreferred() {
    dial(dialers.getFirst(), this::onSpareLink);
  }

  /// Opens another connection, because the active ones have reached their stream limit.
  void dialAdditional(boolean isPreferredVersion) {
    dial(isPreferredVersion ? dialers.getFirst() : dialers.getLast(), connections::onConnected);
  }

  private void dial(Dialer dialer, Consumer<ProxyLink> onConnected) {
    if (isDialing) {
      return;
    }
    isDialing = true;
    var _ =
        dialer
            .dial()
            .whenCompleteAsync(
                (link, failure) -> {
                  isDialing = false;
                  if (failure == null) {
                    onConnected.accept(link);
                  } else {
                    status.dialFailed(dialer.name(), DialException.reason(failure));
                    race();
                  }
                },
                controlLoop);
  }
}
