package org.vexor.votor.message;

import org.apiguardian.api.API;

/// The result of decoding a datagram.
@API(status = API.Status.STABLE)
public sealed interface VotorParseResult permits VotorMessage, VotorParseResult.Refused {
  /// The datagram is malformed.
  record Refused(Reason reason) implements VotorParseResult {}

  /// The reason why a datagram was rejected.
  enum Reason {
    /// The version byte is not 1.
    UNKNOWN_VERSION,

    /// The type byte denotes neither a vote nor a certificate.
    UNKNOWN_KIND,

    /// The datagram is too short or too long for its type.
    WRONG_LENGTH
  }
}
