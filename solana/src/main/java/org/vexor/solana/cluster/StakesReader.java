package org.vexor.solana.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.vexor.base.MemoryBudget;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.json.JsonInput;

/// Reads a stakes file in the formats of [StakesJson], with memory limits that follow the heap.
/// Thread-safe.
public final class StakesReader {
  private static final Set<String> MEMBERS =
      Set.of("nodePubkey", "identityPubkey", "activatedStake");

  /// How far into a file the opening brace of JSON is looked for.
  private static final int MAX_LEADING_SPACES = 4_096;

  /// A table is held as text and as a map, so its size is limited to this fraction of the heap.
  private static final int HEAP_PER_TABLE_BYTE = 12;

  private StakesReader() {}

  /// Reads a file. A blank file is rejected, because it usually results from a failed download.
  ///
  /// @throws IllegalArgumentException if it is blank, invalid or too large
  public static Map<Pubkey, Long> read(Path file) throws IOException {
    return read(file, MemoryBudget.HEAP_BYTES);
  }

  static Map<Pubkey, Long> read(Path file, long heapBytes) throws IOException {
    try (var text = new BufferedReader(UserFile.CLUSTER_DATA.open(file))) {
      return startsWithBrace(text)
          ? StakesJson.parse(JsonInput.parse(text, heapBytes, MEMBERS::contains, (_, _) -> false))
          : StakesJson.parse(readTable(text, heapBytes / HEAP_PER_TABLE_BYTE));
    }
  }

  private static boolean startsWithBrace(BufferedReader text) throws IOException {
    text.mark(MAX_LEADING_SPACES + 1);
    int first = text.read();
    for (int i = 0; i < MAX_LEADING_SPACES && first >= 0 && Character.isWhitespace(first); i++) {
      first = text.read();
    }
    text.reset();
    return first == '{';
  }

  private static String readTable(BufferedReader text, long maxChars) throws IOException {
    var table = new StringBuilder();
    char[] chunk = new char[8_192];
    for (int count = text.read(chunk); count >= 0; count = text.read(chunk)) {
      if (table.append(chunk, 0, count).length() > maxChars) {
        throw new IllegalArgumentException(
            "too large: with this heap, a table may have %d MiB; check the path, or raise -Xmx"
                .formatted(maxChars >> 20));
      }
    }
    String result = UserFile.normalize(table.toString());
    if (result.isBlank()) {
      throw new IllegalArgumentException("the file is empty; write {} if no node has stake");
    }
    return result;
  }
}
