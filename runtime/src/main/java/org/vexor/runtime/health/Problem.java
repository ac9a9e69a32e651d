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
    /// No valid shreds arrive, and no cause is proved. The problem also states what gossip and the
    /// RPC node show, so it stands for their silence too.
    NO_SHREDS(true, PROXY_OUTAGE),
    /// Shreds are lost, invalid or late, or a proved cause keeps them away.
    BAD_SHREDS(true),
    /// The RPC node does not report a current or advancing slot.
    RPC_OUTAGE(true, PROXY_OUTAGE, NO_SHREDS),
    /// Some calls to the RPC node fail.
    RPC_FAILURE(false, NO_SHREDS, RPC_OUTAGE),
    NO_GOSSIP(true, PROXY_OUTAGE, NO_SHREDS, FALLBACK_OUTAGE),
    /// The peers of one service do not respond.
    NO_RESPONSE(false, PROXY_OUTAGE, NO_SHREDS, NO_GOSSIP, FALLBACK_OUTAGE),
    /// Neither shreds nor the RPC node show a new slot.
    NO_SLOTS(false, PROXY_OUTAGE, NO_SHREDS, RPC_OUTAGE);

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

    /// Whether a node that has just started has such problems until it has found its peers.
    public boolean isNormalAtStart() {
      return this == NO_RESPONSE || this == NO_SLOTS;
    }
  }

  /// The action where the observations prove no cause.
  public static final String CHECKLIST = "follow the checklist in docs/troubleshooting.md";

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

  /// Creates a problem whose cause is not proved.
  public static Problem observed(Kind kind, String fact) {
    return new Problem(kind, fact, CHECKLIST);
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
