package org.vexor.runtime.status;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.vexor.base.Metrics;
import org.vexor.runtime.health.Problem;

/// What programs need to know about a status row, so that none reads its text.
///
/// @param instance the name of one of several components of a kind; otherwise empty
/// @param problem why the row is not ready, if the component has diagnosed that
/// @param isConsequence whether the row raises no alert: another row reports the cause, or the node
///   is starting or recovering
public record RowDetails(
    Kind kind,
    String instance,
    List<Metrics.Sample> samples,
    Optional<Problem> problem,
    boolean isConsequence) {
  /// The instances of a source, output or token share their metric names, and a label such as
  /// `source="NAME"` distinguishes them.
  public enum Kind {
    COMPONENT,
    BACKEND,
    SOURCE,
    OUTPUT,
    TOKEN;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  RowDetails(Metrics metrics) {
    this(Kind.COMPONENT, "", metrics.samples(), Optional.empty(), false);
  }
}
