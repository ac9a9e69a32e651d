package org.vexor.quic.admission;

import org.apiguardian.api.API;

/// When a client must validate its address with a Retry before the server keeps state for it.
@API(status = API.Status.STABLE)
public enum RetryPolicy {
  /// Every new connection needs a Retry, which costs one round trip.
  ALWAYS,

  /// A Retry is needed only while at least half of the server's limit on concurrent handshakes
  /// (rounded down) is in use, or if admitting the client would exceed a limit.
  UNDER_LOAD
}
