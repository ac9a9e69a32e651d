package org.vexor.quic.path;

import java.time.Duration;

/// The result of trying one route.
///
/// @param took the time until the outcome was known
/// @param detail the cause of a failure
public record RouteAttempt(String route, Outcome outcome, Duration took, String detail) {
  /// How an attempt ended.
  public enum Outcome {
    CONNECTED,
    FAILED,

    /// Another route connected first. This connection is closed, now or when it completes.
    OVERTAKEN
  }
}
