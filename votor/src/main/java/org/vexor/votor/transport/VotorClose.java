package org.vexor.votor.transport;

import java.util.Optional;
import org.vexor.quic.CloseReason;

/// The reasons for closing a Votor connection. The ordinal is sent as the QUIC application error
/// code, and the name as the reason phrase.
public enum VotorClose {
  /// The connection was closed without an error.
  NORMAL_CLOSE,

  /// The peer's address has changed.
  PEER_MOVED,

  /// The peer's TLS certificate has no Ed25519 key.
  INVALID_IDENTITY,

  /// The peer is not in the validator set.
  NOT_ADMITTED,

  /// The peer sent an invalid message, and is temporarily banned.
  BANNED,

  /// The peer has reached its connection limit.
  TOO_MANY_CONNECTIONS,

  /// The peer exceeded its rate limit for too long.
  FLOODING,

  /// The closing node's identity has changed.
  IDENTITY_CHANGED;

  private static final VotorClose[] ALL = values();

  /// Returns the QUIC application error code.
  public int code() {
    return ordinal();
  }

  /// Returns the reason that the peer gave for closing a connection, or empty if the peer did not
  /// close it with one of these codes.
  public static Optional<VotorClose> of(CloseReason reason) {
    return reason.kind() == CloseReason.Kind.PEER_APPLICATION
            && reason.code() >= 0
            && reason.code() < ALL.length
        ? Optional.of(ALL[(int) reason.code()])
        : Optional.empty();
  }
}
