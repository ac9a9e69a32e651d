package org.vexor.solana.cluster;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import org.vexor.solana.Pubkey;

/// Stakes as lines: a key and its lamports, separated by spaces, a comma or `=`. Lines that are
/// empty or begin with `#` are skipped, and so is a header row.
final class StakeLines {
  private StakeLines() {}

  /// @throws IllegalArgumentException with the number of the line that is something else
  static Map<Pubkey, Long> parse(String text) {
    Map<Pubkey, Long> stakes = new HashMap<>();
    int number = 0;
    boolean isFirst = true;
    for (String line : text.lines().toList()) {
      number++;
      String said = line.strip();
      if (said.isEmpty() || said.startsWith("#")) {
        continue;
      }
      String[] parts = said.split("[\\s,=]+", -1);
      boolean isHeader =
          isFirst
              && said.matches("[^0-9]+")
              && parts.length == 2
              && parts[0].length() < Pubkey.LENGTH;
      isFirst = false;
      if (isHeader) {
        continue;
      }
      try {
        if (parts.length != 2
            || !parts[1].matches("\\+?[0-9]+")
            || new BigInteger(parts[1]).bitLength() >= Long.SIZE) {
          throw new IllegalArgumentException("expected 'KEY LAMPORTS'");
        }
        long lamports = Long.parseLong(parts[1]);
        Long earlier = stakes.put(Pubkey.fromBase58(parts[0]), lamports);
        if (earlier != null && earlier != lamports) {
          throw new IllegalArgumentException(
              "duplicate identity " + parts[0] + " with a different stake; remove one line");
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
      }
    }
    if (!isFirst && stakes.isEmpty()) {
      throw new IllegalArgumentException("the only line is not 'KEY LAMPORTS'");
    }
    return stakes;
  }
}
