package org.vexor.masque.http.internal;

import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;

/// Tells lasting overload of a connection from a slowdown of BBR after random loss, by the
/// datagrams that all its tunnels drop. Confined to the connection's event loop.
public final class Overload {
  /// A stream that shares its connection with others.
  public interface Shared {
    Overload overload();
  }

  private static final AttributeKey<Overload> KEY = AttributeKey.valueOf(Overload.class, "state");

  /// Drops that last this long mean overload.
  private static final long LASTING_NS = TimeUnit.SECONDS.toNanos(2);

  /// The overload has ended when nothing has been dropped for this long. A slow connection accepts
  /// datagrams in batches, between which even an overloaded tunnel drops none.
  private static final long RECOVERY_NS = TimeUnit.MILLISECONDS.toNanos(300);

  private long congestedSinceNs;
  private long lastDropNs;

  public Overload(long nowNs) {
    congestedSinceNs = nowNs;
    lastDropNs = nowNs - RECOVERY_NS;
  }

  public static Overload of(Channel connection) {
    Attribute<Overload> attribute = connection.attr(KEY);
    var _ = attribute.setIfAbsent(new Overload(connection.eventLoop().ticker().nanoTime()));
    return attribute.get();
  }

  public boolean isLasting(long nowNs) {
    return nowNs - congestedSinceNs >= LASTING_NS;
  }

  public void onDrop(long nowNs) {
    lastDropNs = nowNs;
  }

  /// Call it after the drops that are due, so that a pause of the event loop ends no overload.
  public void checkRecovery(long nowNs) {
    if (nowNs - lastDropNs >= RECOVERY_NS) {
      congestedSinceNs = nowNs;
    }
  }
}
