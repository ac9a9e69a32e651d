package org.vexor.quic.path;

import java.time.Duration;

/// The result of trying one route.
///
/// @param route the name of the route
/// @param took the time from the start of the attempt until its outcome was known
/// @param detail the cause of a failure, or an empty string
public record RouteAttempt(String route, Outcome outcome, Duration took, String detail) {
  /// How an attempt ended.
  public enum Outcome {
    CONNECTED,
    FAILED,

    /// Another route connected first. If this attempt still succeeds, its connection is closed.
    OVERTAKEN
  }
}
