package org.vexor.gateway.config;

import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Parses a value from a fixed set of keywords, in any letter case.
public final class Choice {
  private Choice() {}

  /// The value with the given keyword.
  ///
  /// @param optionName the option's name for the error message, such as `--backend`
  /// @throws IllegalArgumentException listing the valid keywords
  public static <T> T of(
      String optionName, String given, T[] values, Function<T, String> keywordOf) {
    for (T value : values) {
      if (keywordOf.apply(value).equalsIgnoreCase(given)) {
        return value;
      }
    }
    throw new IllegalArgumentException(
        optionName
            + " '"
            + given
            + "' is not one of "
            + Arrays.stream(values).map(keywordOf).collect(Collectors.joining(", ")));
  }
}
