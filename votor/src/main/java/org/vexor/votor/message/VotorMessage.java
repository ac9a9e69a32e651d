package org.vexor.votor.message;

/// A decoded but unverified vote or certificate.
public sealed interface VotorMessage extends VotorReading permits VoteMessage, CertificateMessage {
  /// Returns the slot that the message refers to.
  long slot();

  /// Returns the sender's shred version.
  int shredVersion();
}
