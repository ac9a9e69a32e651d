package org.vexor.node.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;

/// Suggests the closest known word for a misspelled one.
public final class SpellingHint {
  private SpellingHint() {}

  /// A message suffix such as "; did you mean 'listen'?", or an empty string if `known` is empty.
  public static String of(String given, Collection<String> known) {
    String lowerCase = given.toLowerCase(Locale.ROOT);
    return known.stream()
        .min(
            Comparator.<String>comparingInt(
                    each -> distance(each.toLowerCase(Locale.ROOT), lowerCase))
                .thenComparing(Comparator.naturalOrder()))
        .map(each -> "; did you mean '" + each + "'?")
        .orElse("");
  }

  /// The Levenshtein distance.
  private static int distance(String one, String other) {
    int[] row = new int[other.length() + 1];
    for (int j = 0; j <= other.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= one.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= other.length(); j++) {
        int changed = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[other.length()];
  }
}
