package org.vexor.solana.cluster;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.vexor.base.text.TextLine;
import org.vexor.solana.Pubkey;

/// Parses stakes from a table, such as CSV or `KEY LAMPORTS` lines. A row needs exactly one public
/// key and one number, unless a header names their columns.
final class StakeLines {
  private static final Pattern KEY = Pattern.compile("[0-9A-Za-z]{32,}");
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?[0-9][0-9.,_'\\h]*([eE][-+]?[0-9]+)?");
  private static final Pattern SOL = Pattern.compile("(?i)(?<![a-z])sol(?![a-z])");
  private static final Pattern IDENTITY_HEADING =
      Pattern.compile("(?i)(?!.*(vote|name)).*(identity|node|key).*");
  private static final Pattern STAKE_HEADING =
      Pattern.compile("(?i)(?!.*(%|percent|share)).*(stake|lamports).*");

  private final Map<Pubkey, Long> stakes = new HashMap<>();
  private List<String> header = List.of();

  private StakeLines() {}

  /// @throws IllegalArgumentException with the number of the invalid or ambiguous line
  static Map<Pubkey, Long> parse(String text) {
    var table = new StakeLines();
    TextLine.of(text).forEachOrdered(table::accept);
    if (!table.header.isEmpty() && table.stakes.isEmpty()) {
      throw new IllegalArgumentException("no line is 'KEY LAMPORTS'");
    }
    return table.stakes;
  }

  private void accept(TextLine line) {
    List<String> cells = line.cells();
    if (cells.stream().allMatch(String::isEmpty)) {
      return;
    }
    if (stakes.isEmpty() && !KEY.matcher(line.text()).find() && matching(cells, NUMBER).isEmpty()) {
      header = cells; // the last of the title rows
      return;
    }
    try {
      add(cells);
    } catch (IllegalArgumentException e) {
      throw line.invalid(String.valueOf(e.getMessage()));
    }
  }

  private void add(List<String> cells) {
    List<Integer> keys = matching(cells, KEY);
    int keyColumn = column(cells, keys, IDENTITY_HEADING);
    List<Integer> numbers = new ArrayList<>(matching(cells, NUMBER));
    numbers.removeAll(keys);
    int stakeColumn = column(cells, numbers, STAKE_HEADING);
    String heading =
        header.size() == cells.size() ? header.get(stakeColumn) : String.join(" ", header);
    if (SOL.matcher(heading).find() || !matching(cells, SOL).isEmpty()) {
      throw new IllegalArgumentException("expected 'KEY LAMPORTS', but the stake is in SOL");
    }
    String amount = cells.get(stakeColumn);
    if (!amount.matches("\\+?[0-9]{1,30}") || new BigInteger(amount).bitLength() >= Long.SIZE) {
      throw new IllegalArgumentException("expected 'KEY LAMPORTS', with lamports as plain digits");
    }
    long lamports = Long.parseLong(amount);
    Pubkey identity = Pubkey.fromBase58(cells.get(keyColumn));
    Long earlier = stakes.put(identity, lamports);
    if (earlier != null && earlier != lamports) {
      throw new IllegalArgumentException(
          "duplicate identity " + identity + " with a different stake; remove one line");
    }
  }

  /// The column that the header names, or else the only candidate.
  private int column(List<String> cells, List<Integer> candidates, Pattern heading) {
    List<Integer> named = header.size() == cells.size() ? matching(header, heading) : List.of();
    List<Integer> columns = named.size() == 1 ? named : candidates;
    if (columns.size() != 1) {
      throw new IllegalArgumentException(
          "expected 'KEY LAMPORTS'"
              + (columns.isEmpty()
                  ? ""
                  : "; with more keys or numbers, a header must name one column 'identity' and one 'stake'"));
    }
    return columns.getFirst();
  }

  private static List<Integer> matching(List<String> cells, Pattern pattern) {
    return IntStream.range(0, cells.size())
        .filter(i -> pattern.matcher(cells.get(i)).matches())
        .boxed()
        .toList();
  }
}
