package org.vexor.gateway.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;

/// What somebody may have meant by a word that is not known.
public final class Nearest {
  private Nearest() {}

  /// To put behind a message: "; did you mean 'listen'?", or nothing where nothing is known.
  public static String of(String given, Collection<String> known) {
    String small = given.toLowerCase(Locale.ROOT);
    return known.stream()
        .min(
            Comparator.<String>comparingInt(each -> distance(each.toLowerCase(Locale.ROOT), small))
                .thenComparing(Comparator.naturalOrder()))
        .map(each -> "; did you mean '" + each + "'?")
        .orElse("");
  }

  /// Letters to change, add or take away between two words (Levenshtein).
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
