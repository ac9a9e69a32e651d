package org.vexor.base;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/// A counter for each constant of an enum. Thread-safe.
public final class EnumCounters<E extends Enum<E>> {
  private final LongAdder[] counters;

  public EnumCounters(Class<E> type) {
    counters = new LongAdder[type.getEnumConstants().length];
    Arrays.setAll(counters, _ -> new LongAdder());
  }

  /// Returns the counter of `key`.
  public LongAdder of(E key) {
    return counters[key.ordinal()];
  }
}
