package org.vexor.quic.admission;

/// The result of validating the Retry token in a client's Initial packet.
enum TokenVerdict {
  VALID,

  /// The token is not in this server's format.
  MALFORMED,

  /// The MAC is wrong: the token is forged or modified, was issued with another key, or was issued
  /// to another address or port.
  BAD_MAC,

  EXPIRED
}
