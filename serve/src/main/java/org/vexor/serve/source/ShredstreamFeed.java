package org.vexor.serve.source;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.solana.crypto.Ed25519Signer;

/// Receives shreds from a Jito block engine (ShredStream). The engine sends shreds to a UDP port
/// for as long as this feed sends it heartbeats.
final class ShredstreamFeed implements Feed {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration MIN_HEARTBEAT_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAX_HEARTBEAT_INTERVAL = Duration.ofSeconds(30);

  /// The feed reconnects after this long without shreds, because a restarted engine may accept
  /// heartbeats and send nothing.
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  private final SourceAddress.Shredstream address;
  private final Ed25519Signer signer;
  private final Optional<Endpoint> publicAddress;
  private final UdpFeed udpFeed;
  private final Thread thread;
  private volatile Condition condition;

  /// Starts the subscription on a new virtual thread.
  ///
  /// @param udpFeed the feed that receives the shreds; it is closed with this feed
  ShredstreamFeed(
      SourceAddress.Shredstream address, Sources.Subscription subscription, UdpFeed udpFeed) {
    this.address = address;
    signer = new Ed25519Signer(subscription.key());
    publicAddress = subscription.publicAddress();
    this.udpFeed = udpFeed;
    condition = new Condition(State.DEGRADED, "not authenticated yet", "");
    System.getLogger(ShredstreamFeed.class.getName())
        .log(
            Level.WARNING,
            "shredstream:// is deprecated: Jito announced its shutdown for 5 September 2026;"
                + " see docs/migrating.md");
    thread = Thread.ofVirtual().name("shredstream").start(this::run);
  }

  private void run() {
    try {
      while (true) {
        try (var session = new ShredstreamSession(address.server(), signer)) {
          sendHeartbeats(session);
        } catch (IOException e) {
          condition =
              new Condition(
                  State.DEGRADED,
                  String.valueOf(e.getMessage()),
                  "check that the block engine has approved the key " + signer.publicKey());
        }
        Thread.sleep(RETRY_DELAY);
      }
    } catch (InterruptedException _) {
      // close() interrupts this thread to stop it.
    }
  }

  /// Sends heartbeats, three per validity period that the engine returns, but with an interval
  /// between [#MIN_HEARTBEAT_INTERVAL] and [#MAX_HEARTBEAT_INTERVAL]. Returns when no shred has
  /// arrived for [#IDLE_TIMEOUT].
  private void sendHeartbeats(ShredstreamSession session) throws IOException, InterruptedException {
    Endpoint destination =
        publicAddress
            .orElse(Endpoint.of(session.localAddress()))
            .withPort(udpFeed.boundAddress().port());
    long lastReceivedCount = udpFeed.receivedCount();
    long lastShredNs = System.nanoTime();
    while (System.nanoTime() - lastShredNs < IDLE_TIMEOUT.toNanos()) {
      Duration interval = session.heartbeat(destination, address.regions()).dividedBy(3);
      condition = Condition.ready("sent to " + destination);
      Thread.sleep(
          interval.compareTo(MIN_HEARTBEAT_INTERVAL) < 0
              ? MIN_HEARTBEAT_INTERVAL
              : interval.compareTo(MAX_HEARTBEAT_INTERVAL) > 0 ? MAX_HEARTBEAT_INTERVAL : interval);
      if (udpFeed.receivedCount() != lastReceivedCount) {
        lastReceivedCount = udpFeed.receivedCount();
        lastShredNs = System.nanoTime();
      }
    }
    condition =
        new Condition(
            State.DEGRADED,
            "no shreds received on %s for %d s".formatted(destination, IDLE_TIMEOUT.toSeconds()),
            "open UDP port %d in the firewall; NAT is not supported".formatted(destination.port()));
  }

  @Override
  public Condition condition() {
    Condition subscription = condition;
    Condition reception = udpFeed.condition();
    return subscription.state() == State.READY && reception.state() != State.READY
        ? reception
        : subscription;
  }

  @Override
  public long droppedByKernel() {
    return udpFeed.droppedByKernel();
  }

  @Override
  public void close() {
    thread.interrupt();
    udpFeed.close();
  }
}
