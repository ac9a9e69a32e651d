package org.vexor.masque.link;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.bind.PeerHeader;

/// Whether the path MTU of a link allows payloads of a given size. Only HTTP/3 has such a limit.
public final class PathMtu {
  /// The largest Solana packet in a tunnel of a bound port.
  public static final int BOUND_SOLANA_BYTES = 1_232 + PeerHeader.MAX_BYTES;

  /// How long path MTU discovery may take on a long path, where several of its probes are lost.
  public static final Duration DISCOVERY_TIME = Duration.ofSeconds(6);

  private static final long POLL_INTERVAL_MS = 20;

  private PathMtu() {}

  /// Completes with the link's maximum payload, once that reaches `payloadBytes` or discovery is
  /// over.
  public static CompletionStage<Integer> discover(ProxyLink link, int payloadBytes) {
    var result = new CompletableFuture<Integer>();
    poll(link, payloadBytes, System.nanoTime() + DISCOVERY_TIME.toNanos(), result);
    return result;
  }

  private static void poll(
      ProxyLink link, int payloadBytes, long deadlineNs, CompletableFuture<Integer> result) {
    long nowNs = System.nanoTime();
    int maxBytes = link.maxPayloadBytes();
    if (maxBytes >= payloadBytes || nowNs - deadlineNs >= 0) {
      result.complete(maxBytes);
      return;
    }
    CompletableFuture.delayedExecutor(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)
        .execute(() -> poll(link, payloadBytes, deadlineNs, result));
    long _ = link.probe(nowNs); // Only later packets reveal that an MTU probe was lost.
  }

  /// Describes a maximum payload that is too small.
  public static String tooSmall(int maxBytes, int payloadBytes) {
    return "the path MTU allows payloads of %d bytes, but %d are needed"
        .formatted(maxBytes, payloadBytes);
  }

  /// Returns a dialer that fails if the path does not allow `payloadBytes`.
  public static Dialer require(Dialer dialer, int payloadBytes) {
    return new Dialer() {
      @Override
      public String name() {
        return dialer.name();
      }

      @Override
      public CompletionStage<Void> prepare() {
        return dialer.prepare();
      }

      @Override
      public CompletionStage<ProxyLink> dial() {
        return dialer.dial().thenCompose(link -> require(link, payloadBytes));
      }
    };
  }

  private static CompletionStage<ProxyLink> require(ProxyLink link, int payloadBytes) {
    return discover(link, payloadBytes)
        .thenApply(
            maxBytes -> {
              if (maxBytes < payloadBytes) {
                String reason = tooSmall(maxBytes, payloadBytes);
                link.close(reason);
                throw new DialException(DialException.Stage.CONNECTION, reason);
              }
              return link;
            });
  }
}
