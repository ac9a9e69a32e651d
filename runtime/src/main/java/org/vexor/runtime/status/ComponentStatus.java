package org.vexor.runtime.status;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// A snapshot of one component's health.
///
/// @param component the display name, such as `AF_XDP` or `TVU`
/// @param why the reason for the state; may be empty
/// @param performance measurements as text, with units; may be empty
/// @param action what the operator should do; empty if nothing
/// @param figures the measurements by name; a name ends in its unit
public record ComponentStatus(
    String component,
    State state,
    String why,
    String performance,
    String action,
    Map<String, Number> figures) {
  public ComponentStatus {
    figures = Collections.unmodifiableMap(new LinkedHashMap<>(figures));
  }

  /// Creates a status without metrics.
  public ComponentStatus(
      String component, State state, String why, String performance, String action) {
    this(component, state, why, performance, action, Map.of());
  }

  /// The health of a component.
  public enum State {
    /// Fully working.
    READY,
    /// Working with reduced function or performance.
    DEGRADED,
    /// Not working. Another component may have taken over.
    OFF;

    /// The name in tables and JSON.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
