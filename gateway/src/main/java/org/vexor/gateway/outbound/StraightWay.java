package org.vexor.gateway.outbound;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import org.vexor.base.BoundedMaps;

/// Whom TCP reaches without a proxy: tried when somebody asks, and remembered for a minute. Any
/// thread.
final class StraightWay {
  private static final int PATIENCE_MS = 1_500;
  private static final long MEMORY_NS = Duration.ofMinutes(1).toNanos();
  private static final int REMEMBERED = 256;

  private final Map<String, Judgement> judgements = BoundedMaps.fifo(REMEMBERED);

  /// @param trouble of the way; empty when there is none
  /// @param isNews whether it is other than the last one
  record Judgement(String trouble, boolean isNews, long atNs) {
    boolean isFree() {
      return trouble.isEmpty();
    }
  }

  /// Takes as long as the way is tried.
  Judgement to(String host, int port) {
    String place = host + ":" + port;
    Judgement before;
    synchronized (this) {
      before = judgements.getOrDefault(place, new Judgement("", false, 0));
      if (judgements.containsKey(place) && System.nanoTime() - before.atNs() < MEMORY_NS) {
        return new Judgement(before.trouble(), false, before.atNs());
      }
    }
    String trouble = trouble(host, port);
    var now = new Judgement(trouble, trouble.isEmpty() != before.isFree(), System.nanoTime());
    synchronized (this) {
      judgements.put(place, now);
    }
    return now;
  }

  private static String trouble(String host, int port) {
    try (SocketChannel trial = SocketChannel.open()) {
      trial.socket().connect(new InetSocketAddress(host, port), PATIENCE_MS);
      return "";
    } catch (IOException | IllegalArgumentException e) {
      return e.getMessage() == null ? "no address" : e.getMessage();
    }
  }
}
