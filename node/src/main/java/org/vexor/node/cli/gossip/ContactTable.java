package org.vexor.node.cli.gossip;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.serve.json.ContactRow;

/// Prints gossip contacts as a text table.
final class ContactTable {
  private static final String FORMAT = "%-44s  %-16s %-13s %-21s %-21s %-21s %6s%n";
  private static final long MS_PER_SECOND = 1000;

  private ContactTable() {}

  /// Prints at most `limit` rows, followed by a summary that counts all rows by client and version.
  static void print(List<ContactRow> rows, int limit, PrintWriter out) {
    out.printf(FORMAT, "identity", "version", "client", "gossip", "tvu", "tpu_quic", "age s");
    for (ContactRow row : rows.subList(0, Math.min(limit, rows.size()))) {
      out.printf(
          FORMAT,
          row.identity(),
          row.version(),
          row.client(),
          address(row, SocketKey.GOSSIP),
          address(row, SocketKey.TVU),
          address(row, SocketKey.TPU_QUIC),
          row.ageMs() / MS_PER_SECOND);
    }
    if (rows.size() > limit) {
      out.println("... and " + (rows.size() - limit) + " more");
    }
    out.println();
    out.println(rows.size() + " nodes" + (rows.isEmpty() ? "" : ": " + countsByVersion(rows)));
    out.flush();
  }

  private static String address(ContactRow row, SocketKey key) {
    return row.sockets().getOrDefault(key.text(), "-");
  }

  private static String countsByVersion(List<ContactRow> rows) {
    Map<String, Long> byVersion =
        rows.stream()
            .collect(
                Collectors.groupingBy(
                    row -> row.client() + " " + row.version(),
                    TreeMap::new,
                    Collectors.counting()));
    return byVersion.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .map(entry -> entry.getValue() + " " + entry.getKey())
        .collect(Collectors.joining(", "));
  }
}
