package org.vexor.quic.admission;

/// The result of validating the token of an Initial.
enum TokenVerdict {
  VALID,

  /// Not in this server's format.
  MALFORMED,

  /// The MAC is wrong: the token is forged or modified, has another key, or was issued to another
  /// address or port.
  BAD_MAC,

  EXPIRED
}
