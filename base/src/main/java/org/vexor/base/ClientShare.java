package org.vexor.base;

/// The part of a shared limit that one client, or one kind of client, may use.
public final class ClientShare {
  private ClientShare() {}

  /// Returns three quarters of `limit`, rounded up.
  public static int of(int limit) {
    return limit - limit / 4;
  }
}
