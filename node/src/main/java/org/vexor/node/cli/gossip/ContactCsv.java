package org.vexor.node.cli.gossip;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.serve.json.ContactRow;

/// Prints gossip contacts as CSV, with a column for each kind of socket that a node can advertise.
/// Fields are not quoted, because none contains a comma or a quote.
final class ContactCsv {
  private ContactCsv() {}

  /// Prints a header and one line per row.
  static void print(List<ContactRow> rows, PrintWriter out) {
    String socketColumns =
        Stream.of(SocketKey.values()).map(SocketKey::text).collect(Collectors.joining(","));
    out.println("identity,shred_version,version,client,stake_lamports,age_ms," + socketColumns);
    for (ContactRow row : rows) {
      String addresses =
          Stream.of(SocketKey.values())
              .map(key -> row.sockets().getOrDefault(key.text(), ""))
              .collect(Collectors.joining(","));
      out.println(
          String.join(
              ",",
              row.identity(),
              Integer.toString(row.shredVersion()),
              row.version(),
              row.client(),
              Long.toString(row.stakeLamports()),
              Long.toString(row.ageMs()),
              addresses));
    }
    out.flush();
  }
}
