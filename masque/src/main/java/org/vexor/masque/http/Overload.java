package org.vexor.masque.http;

import java.util.concurrent.TimeUnit;

/// Decides when a [SendBacklog] is so overloaded that waiting only delays its payloads. A slowdown
/// of BBR after random loss is too short to count, and a feed that almost fits needs the wait for
/// its bursts.
///
/// A short wait also drops bursts that would fit, so its drops say nothing. Each period of overload
/// therefore ends, and the next begins only if the backlog soon overflows again. Not thread-safe.
final class Overload {
  /// How long drops must last to mean overload, and how long a period of overload lasts.
  private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(2);

  /// Drops that are further apart are unrelated. A feed of which a quarter does not fit needs this
  /// long to build up [SendBacklog#MAX_WAIT_NS].
  private static final long MAX_GAP_NS = TimeUnit.SECONDS.toNanos(1);

  /// Overload drops at least a quarter of the payloads.
  private static final int MAX_SENT_PER_DROP = 3;

  private long endNs;
  private long firstDropNs;
  private long lastDropNs;
  private long dropCount;
  private long sentCount;

  Overload(long nowNs) {
    endNs = nowNs - MAX_GAP_NS;
    lastDropNs = endNs;
  }

  boolean isActive(long nowNs) {
    return nowNs - endNs < 0;
  }

  void onSent() {
    sentCount++;
  }

  void onDrop(long nowNs) {
    if (isActive(nowNs)) {
      return;
    }
    if (nowNs - lastDropNs >= MAX_GAP_NS) {
      restartCount(nowNs);
    }
    lastDropNs = nowNs;
    dropCount++;
    boolean isLasting = nowNs - firstDropNs >= PERIOD_NS;
    if (nowNs - endNs < MAX_GAP_NS || (isLasting && sentCount <= MAX_SENT_PER_DROP * dropCount)) {
      endNs = nowNs + PERIOD_NS;
    } else if (isLasting) {
      restartCount(nowNs);
    }
  }

  private void restartCount(long nowNs) {
    firstDropNs = nowNs;
    dropCount = 0;
    sentCount = 0;
  }
}
