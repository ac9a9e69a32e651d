package org.vexor.gossip.node;

import java.util.Locale;
import org.apiguardian.api.API;

/// The counters of a gossip node.
@API(status = API.Status.STABLE)
public enum GossipCount {
  /// Packets received. Each is also counted under one of the next five reasons, or under its
  /// message type if it was queued for verification.
  DATAGRAMS,
  /// Packets dropped by a rate limit.
  OVER_BUDGET,
  /// Packets that failed to decode; also counted by reason.
  UNREADABLE,
  /// Packets dropped because the verification queue was full.
  VERIFIER_FULL,
  /// Push messages and pull responses without a new value.
  NOTHING_NEW,
  /// Packets that claim this node's identity as their sender.
  FROM_SELF,

  PULL_REQUESTS,
  PULL_RESPONSES,
  PUSHES,
  PRUNES,
  PINGS,
  PONGS,

  /// Invalid signatures.
  BAD_SIGNATURES,
  /// Pull requests from unverified addresses, which are pinged instead of served.
  CALLERS_UNVERIFIED,
  /// Pull requests rejected because the requester's value is not a contact info, its shred version
  /// differs, its filter is unusable, or its clock is skewed.
  CALLERS_REFUSED,
  /// Pull requests not served because the response budget was exhausted.
  PULL_BUDGET_EMPTY,
  /// Prune messages that were stale or addressed to another node.
  PRUNES_REFUSED,
  /// Pongs that match no outstanding ping.
  PONGS_UNEXPECTED,
  /// Contact infos held back until their gossip address answers a ping.
  CONTACTS_UNVERIFIED,

  VALUES_INSERTED,
  VALUES_REPLACED,
  VALUES_DUPLICATE,
  VALUES_OUTDATED,
  /// Values rejected by the table's admission rules.
  VALUES_REFUSED,
  /// Values that expired or were evicted from the table.
  VALUES_REMOVED,
  /// Values not pushed because the push queue overflowed.
  PUSH_QUEUE_FULL,
  /// Contact infos of a newer instance with this node's identity.
  DUPLICATE_INSTANCES,

  SENT_PULL_REQUESTS,
  SENT_PULL_RESPONSES,
  SENT_PUSHES,
  SENT_PRUNES,
  SENT_PINGS,
  SENT_PONGS,
  /// Values in sent push messages.
  SENT_PUSHED_VALUES,
  /// Messages dropped because the port's send queue was full.
  SEND_FULL,
  /// Messages not sent because the destination is a private address and the cluster is public.
  SEND_PRIVATE;

  /// Returns the name used in metrics.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
