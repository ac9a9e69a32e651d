package org.vexor.quic.admission;

import org.apiguardian.api.API;

/// The outcomes of connection attempts, as counted by [AdmissionControl#count].
@API(status = API.Status.STABLE)
public enum AdmissionOutcome {
  /// The client was allowed to start a handshake.
  ADMITTED,
  ESTABLISHED,
  RETRY_SENT,

  /// The token is not in this server's format, or its packet has a destination connection ID of the
  /// wrong length.
  TOKEN_MALFORMED,

  /// The token is forged or modified, comes from another server, or was issued to another address.
  TOKEN_NOT_OURS,
  TOKEN_EXPIRED,
  TOKEN_REPLAYED,

  /// A valid token was refused because the replay protection table is full.
  TOKEN_MEMORY_FULL,
  TOO_MANY_CONNECTIONS,

  /// The connection limit for the client's address was reached.
  TOO_MANY_CONNECTIONS_OF_ADDRESS,
  TOO_MANY_HANDSHAKES,

  /// The limit on concurrent handshakes for the client's address was reached.
  TOO_MANY_HANDSHAKES_OF_ADDRESS,

  /// A rate limit for new connections was exceeded: either the total limit or the limit for the
  /// client's address.
  TOO_OFTEN,
  HANDSHAKE_TIMED_OUT,
  HANDSHAKE_FAILED
}
