package org.vexor.runtime.health;

import java.util.List;
import java.util.Optional;

/// Why a component does not work fully. Decisions use its [Kind]; its text is only for people.
///
/// @param fact what was observed; may be empty if the cause is unknown
/// @param action what the operator should do; empty if nothing
/// @param cause the problem that explains `fact`
/// @param component the status row that reports the problem of a health check; empty if unknown
public record Problem(
    Kind kind, String fact, String action, Optional<Problem> cause, String component) {
  /// The class of a problem, with the kinds that can cause it. Causes are declared first. A shared
  /// kind is one fault however many components see it.
  public enum Kind {
    /// Concerns only the component that reports it.
    OTHER(false),
    /// The program finishes its work, and takes no more.
    DRAINING(false),
    /// A MASQUE proxy that the node needs is down.
    PROXY_OUTAGE(true),
    /// A MASQUE proxy is down that is used only where the direct path fails.
    FALLBACK_OUTAGE(true),
    /// Neither shreds, nor gossip, nor RPC responses arrive.
    NETWORK_OUTAGE(true, PROXY_OUTAGE),
    CLUSTER_HALT(true),
    /// The RPC node does not report the current slot.
    RPC_OUTAGE(true, PROXY_OUTAGE, NETWORK_OUTAGE),
    /// Some calls to the RPC node fail.
    RPC_FAILURE(false, NETWORK_OUTAGE, RPC_OUTAGE),
    NO_GOSSIP(true, PROXY_OUTAGE, NETWORK_OUTAGE, FALLBACK_OUTAGE),
    /// The peers of one service do not respond.
    NO_RESPONSE(false, PROXY_OUTAGE, NETWORK_OUTAGE, NO_GOSSIP, FALLBACK_OUTAGE),
    /// No shreds arrive, and the cause is unknown.
    NO_SHREDS(true, PROXY_OUTAGE),
    /// Shreds are missing, invalid or late, for a known reason.
    BAD_SHREDS(true),
    /// Neither shreds nor the RPC node show a new slot.
    NO_SLOTS(false, NETWORK_OUTAGE, CLUSTER_HALT, PROXY_OUTAGE);

    final boolean isShared;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    final List<Kind> causes;

    Kind(boolean isShared, Kind... causes) {
      this.isShared = isShared;
      this.causes = List.of(causes);
    }

    /// Whether no other row can explain this kind, so that a health check need not build the rows.
    public boolean isIndependent() {
      return !isShared && causes.isEmpty();
    }
  }

  public static final Problem DRAINING = new Problem(Kind.DRAINING, "shutting down", "");

  public Problem(Kind kind, String fact, String action) {
    this(kind, fact, action, Optional.empty(), "");
  }

  /// Creates a problem of the kind [Kind#OTHER].
  public Problem(String fact, String action) {
    this(Kind.OTHER, fact, action);
  }

  /// Creates a problem of the kind [Kind#OTHER], without an action.
  public static Problem of(String fact) {
    return new Problem(fact, "");
  }

  /// Returns the problem `effect`, which this one causes. It has the same kind and action.
  public Problem causing(String effect) {
    return new Problem(kind, effect, action, Optional.of(this), component);
  }

  /// The last problem in the chain of causes.
  Problem root() {
    return cause.map(Problem::root).orElse(this);
  }

  /// The fact and its causes as text, such as `no block finalized for 20 s: CAUSE`.
  public String reason() {
    return fact
        + cause.map(Problem::reason).filter(text -> !text.isEmpty()).map(": "::concat).orElse("");
  }
}
