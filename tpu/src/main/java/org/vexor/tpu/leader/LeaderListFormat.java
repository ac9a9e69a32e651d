package org.vexor.tpu.leader;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.base.text.TextLine;
import org.vexor.solana.Pubkey;

/// Parses a leader list: one base58 identity per line, with blank lines and `#` comments.
final class LeaderListFormat {
  private LeaderListFormat() {}

  /// Returns the identities.
  ///
  /// @throws IllegalArgumentException with the number of an invalid line. It does not quote the
  ///   line, because the file may be a keypair that was given by mistake.
  static Set<Pubkey> parse(String text) {
    return TextLine.of(text)
        .flatMap(line -> keys(line).stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Returns the identity on a line, or none if the line is an empty spreadsheet row.
  private static List<Pubkey> keys(TextLine line) {
    // No identity contains '#', so it starts a comment even without spaces around it.
    var content = new TextLine(line.number(), line.text().split("#", 2)[0]);
    List<String> cells = content.cells().stream().filter(cell -> !cell.isEmpty()).toList();
    if (cells.size() > 1) {
      throw line.invalid(
          "more than one value; put one identity on each line, and comments after '#'");
    }
    try {
      return cells.stream().map(Pubkey::fromBase58).toList();
    } catch (IllegalArgumentException _) {
      throw line.invalid(
          "not a base58 public key; put one identity on each line, and comments after '#'");
    }
  }
}
