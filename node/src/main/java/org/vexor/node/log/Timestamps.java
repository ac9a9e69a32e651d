package org.vexor.node.log;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;

/// Formats the times of events as RFC 3339, in UTC. The fixed number of digits keeps them sortable.
public final class Timestamps {
  private static final DateTimeFormatter FORMAT =
      new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

  private Timestamps() {}

  public static String of(Instant time) {
    return FORMAT.format(time);
  }

  public static String now() {
    return of(Instant.now());
  }
}
