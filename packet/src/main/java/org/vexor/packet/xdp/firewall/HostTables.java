package org.vexor.packet.xdp.firewall;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.Reading;
import org.vexor.linux.netlink.Nftables;

/// Reads the firewall's tables in the calling thread's network namespace with the host's tools.
final class HostTables {
  private static final List<String> TOOL_DIRECTORIES = List.of("/usr/sbin", "/sbin", "/usr/bin");
  private static final int MAX_OUTPUT_BYTES = 16 << 20;
  private static final int TIMEOUT_SECONDS = 5;

  private HostTables() {}

  /// Returns the tables of nftables and of iptables-legacy. Starts no process if there are none.
  ///
  /// @throws org.vexor.linux.KernelException EPERM without CAP_NET_ADMIN
  static List<Table> read() throws IOException {
    List<Table> tables = new ArrayList<>();
    if (Nftables.hasBaseChain()) {
      var listing = new NftablesListing(output("nft", "--json", "--stateless", "list", "ruleset"));
      for (Table table : listing.tables()) {
        tables.add(listing.hasExtensions(table) ? withOptions(table) : table);
      }
    }
    for (String family : List.of("ip", "ip6")) {
      for (String table : List.of("raw", "mangle", "nat", "filter", "security")) {
        if (hasLegacyTable(family, table)) {
          tables.addAll(
              IptablesListing.parse(family, output(family + "tables-legacy-save", "-t", table)));
        }
      }
    }
    return tables;
  }

  /// Reads a table of iptables-nft again with the options of its extensions. Returns `table` if
  /// iptables is missing, or does not list it because `nft` has added rules.
  private static Table withOptions(Table table) throws IOException {
    String tool = table.family + "tables-nft-save";
    if (find(tool).isEmpty()) {
      return table;
    }
    return IptablesListing.parse(table.family, output(tool, "-t", table.name)).stream()
        .findFirst()
        .orElse(table);
  }

  /// Listing a legacy table creates it, and only root can read which exist. Other users infer that
  /// from the loaded modules, and from the variant of `iptables`.
  private static boolean hasLegacyTable(String family, String table) throws IOException {
    Reading names = HostFiles.here().read("proc/thread-self/net/" + family + "_tables_names");
    if (names instanceof Reading.Refused) {
      Optional<Path> tool = find(family + "tables");
      return HostFiles.here().has("sys/module/" + family + "table_" + table)
          || (table.equals("filter")
              && tool.isPresent()
              && tool.get().toRealPath().endsWith("xtables-legacy-multi"));
    }
    return names.value().orElse("").contains(table);
  }

  private static Optional<Path> find(String tool) {
    return TOOL_DIRECTORIES.stream()
        .map(directory -> Path.of(directory, tool))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Runs a firewall tool, and returns its standard output.
  private static String output(String... command) throws IOException {
    String tool = command[0];
    command[0] = find(tool).orElseThrow(() -> new IOException(tool + " is missing")).toString();
    Process process = new ProcessBuilder(command).start();
    CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .execute(process.toHandle()::destroyForcibly);
    try (var output = process.getInputStream();
        var errors = process.errorReader()) {
      var text = new String(output.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.ISO_8859_1);
      if (text.length() == MAX_OUTPUT_BYTES) {
        throw new IOException(tool + " lists more than 16 MiB");
      }
      int status = process.onExit().join().exitValue();
      if (status != 0) {
        throw new IOException(
            "%s exited with %d: %s".formatted(tool, status, errors.lines().findFirst().orElse("")));
      }
      return text;
    }
  }
}
