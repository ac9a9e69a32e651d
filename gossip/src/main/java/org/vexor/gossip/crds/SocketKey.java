package org.vexor.gossip.crds;

import java.util.Optional;
import org.apiguardian.api.API;

/// The service behind a socket in a contact info. The ordinal is the wire value.
@API(status = API.Status.STABLE)
public enum SocketKey {
  GOSSIP,
  SERVE_REPAIR_QUIC,
  RPC,
  RPC_PUBSUB,
  SERVE_REPAIR,
  TPU,
  TPU_FORWARDS,
  TPU_FORWARDS_QUIC,
  TPU_QUIC,
  TPU_VOTE,
  TVU,
  TVU_QUIC,
  TPU_VOTE_QUIC,
  ALPENGLOW;

  private static final SocketKey[] KEYS = values();

  /// Returns the key for a wire value, or empty if it is unknown.
  public static Optional<SocketKey> of(int number) {
    return number >= 0 && number < KEYS.length ? Optional.of(KEYS[number]) : Optional.empty();
  }

  /// Returns the name in lower case.
  public String text() {
    return name().toLowerCase(java.util.Locale.ROOT);
  }
}
