package org.vexor.gossip.crds;

import org.apiguardian.api.API;

/// The reason why a packet was rejected as a gossip message.
@API(status = API.Status.STABLE)
public enum GossipRefusal {
  /// Accepted.
  NONE,
  /// The packet exceeds the maximum packet size.
  TOO_LONG,
  /// The packet ends before the message does.
  TRUNCATED,
  /// Bytes follow the end of the message.
  TRAILING_BYTES,
  /// Unknown message tag.
  UNKNOWN_MESSAGE,
  /// Unknown value tag, which makes the rest of the packet unparsable.
  UNKNOWN_VALUE,
  /// A length prefix exceeds its limit or the remaining bytes.
  COUNT_BEYOND_BOUND,
  /// A number, option or bit vector is not canonically encoded.
  NOT_CANONICAL,
  /// A wallclock, slot or index is out of range, or fields are inconsistent.
  OUT_OF_RANGE,
  /// The addresses and sockets of a contact info are inconsistent.
  CONTACT_INFO,
  /// A vote does not contain a valid vote transaction.
  TRANSACTION,
  /// The sender of a prune message is not its signer.
  PRUNE_SENDER
}
