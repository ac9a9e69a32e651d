package org.vexor.quic.admission;

/// The outcomes of connection attempts, as counted by [AdmissionControl#count].
public enum AdmissionOutcome {
  ADMITTED,
  ESTABLISHED,
  RETRY_SENT,
  TOKEN_MALFORMED,

  /// The token is forged, modified, from another server, or was issued to another address.
  TOKEN_NOT_OURS,
  TOKEN_EXPIRED,
  TOKEN_REPLAYED,

  /// A valid token was refused because the replay protection table is full.
  TOKEN_MEMORY_FULL,
  TOO_MANY_CONNECTIONS,
  TOO_MANY_CONNECTIONS_OF_ADDRESS,
  TOO_MANY_HANDSHAKES,
  TOO_MANY_HANDSHAKES_OF_ADDRESS,

  /// The rate limit for new connections was exceeded, in total or for the address.
  TOO_OFTEN,
  HANDSHAKE_TIMED_OUT,
  HANDSHAKE_FAILED
}
