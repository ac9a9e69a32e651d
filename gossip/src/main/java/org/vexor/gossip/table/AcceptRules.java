package org.vexor.gossip.table;

import org.jspecify.annotations.Nullable;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.solana.Pubkey;

/// The admission and expiry rules for values received from peers. The constants are from agave
/// gossip/src/{crds_gossip_pull,cluster_info}.rs; see docs/wire-formats.md §11.
final class AcceptRules {
  /// The maximum difference between local time and the wallclock of a value that arrives in a push
  /// message or pull request.
  private static final long PUSH_WINDOW_MS = 15_000;

  /// The shortest timeout of any owner.
  static final long UNSTAKED_TIMEOUT_MS = 15_000;

  private static final long STAKED_TIMEOUT_MS = 48 * 3600 * 1000L;

  /// Values of unstaked owners are filtered only once this many nodes are staked.
  private static final int STAKED_NODES_FOR_FILTER = 500;

  private final TableOptions options;

  AcceptRules(TableOptions options) {
    this.options = options;
  }

  /// Returns [InsertOutcome#INSERTED] if the value is admissible, or else the reason to reject it.
  ///
  /// @param contact the owner's stored contact info, if any
  InsertOutcome check(
      CrdsValue value,
      ValueOrigin route,
      Stakes stakes,
      @Nullable ContactInfo contact,
      long unixMs) {
    Pubkey owner = value.data().owner();
    if (owner.equals(options.self())) {
      return checkOwnValue(value, contact);
    }
    if (value.data() instanceof ContactInfo info && info.hasIpv6()) {
      return InsertOutcome.IPV6;
    }
    if (!hasOurShredVersion(value, contact)) {
      return InsertOutcome.SHRED_VERSION;
    }
    if (value.data().kind().requiresStakeToInsert()
        && stakes.stakedCount() >= STAKED_NODES_FOR_FILTER
        && stakes.lamports(owner) < Stakes.LAMPORTS_PER_SOL) {
      return InsertOutcome.OWNER_UNSTAKED;
    }
    long wallclockMs = value.data().wallclockMs();
    if (route != ValueOrigin.PULL_RESPONSE) {
      return Math.abs(unixMs - wallclockMs) <= PUSH_WINDOW_MS
          ? InsertOutcome.INSERTED
          : InsertOutcome.WALLCLOCK;
    }
    boolean fresh = unixMs - wallclockMs <= timeoutMs(owner, stakes);
    return fresh || contact != null ? InsertOutcome.INSERTED : InsertOutcome.EXPIRED;
  }

  /// Returns whether a value may be included in pull responses; see
  /// [org.vexor.gossip.crds.CrdsKind#needsStake].
  static boolean isServed(CrdsValue value, Stakes stakes) {
    return !value.data().kind().needsStake()
        || stakes.stakedCount() < STAKED_NODES_FOR_FILTER
        || stakes.lamports(value.data().owner()) >= Stakes.LAMPORTS_PER_SOL;
  }

  /// Classifies a received value with our own identity. A contact info with a later start time than
  /// ours comes from another running instance.
  private static InsertOutcome checkOwnValue(CrdsValue value, @Nullable ContactInfo contact) {
    if (value.data() instanceof ContactInfo info
        && contact != null
        && info.wallclockMs() > contact.wallclockMs()
        && contact.at(info.wallclockMs()).equals(info)) {
      // A peer stored the contact info from one of our pull requests, and relayed it back.
      return InsertOutcome.DUPLICATE;
    }
    return value.data() instanceof ContactInfo info
            && contact != null
            && Long.compareUnsigned(info.outsetUs(), contact.outsetUs()) > 0
        ? InsertOutcome.DUPLICATE_INSTANCE
        : InsertOutcome.OWN_LABEL;
  }

  private boolean hasOurShredVersion(CrdsValue value, @Nullable ContactInfo contact) {
    int version =
        value.data() instanceof ContactInfo info
            ? info.shredVersion()
            : contact == null ? 0 : contact.shredVersion();
    return version == options.shredVersion();
  }

  /// Returns the age with which a value enters the table. An expired value from a pull response
  /// keeps its age, so the next purge removes it unless its owner is still active.
  long initialAgeMs(CrdsValue value, ValueOrigin route, Stakes stakes, long unixMs) {
    long ageMs = unixMs - value.data().wallclockMs();
    boolean expired =
        route == ValueOrigin.PULL_RESPONSE && ageMs > timeoutMs(value.data().owner(), stakes);
    return expired ? ageMs : 0;
  }

  /// Returns how long an owner's values are kept after its last activity.
  long timeoutMs(Pubkey owner, Stakes stakes) {
    if (owner.equals(options.self())) {
      return Long.MAX_VALUE;
    }
    boolean treatAsStaked = stakes.isEmpty() || stakes.lamports(owner) > 0;
    return treatAsStaked ? STAKED_TIMEOUT_MS : UNSTAKED_TIMEOUT_MS;
  }
}
