package org.vexor.packet.xdp.firewall;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.Reading;
import org.vexor.linux.netlink.Nftables;

/// Reads the firewall's tables in the calling thread's network namespace with the host's tools.
final class HostTables {
  private static final System.Logger LOG = System.getLogger(HostTables.class.getName());
  private static final List<String> TOOL_DIRECTORIES = List.of("/usr/sbin", "/sbin", "/usr/bin");
  private static final int MAX_OUTPUT_BYTES = 16 << 20;
  private static final int TIMEOUT_SECONDS = 5;
  private static final int MAX_SINGLE_CHAINS = 64;

  private final Map<Table, Map<String, List<Rule>>> listedTables = new HashMap<>();
  private int singleChains;

  private HostTables() {}

  /// Returns the tables of nftables and of iptables-legacy. Starts no process if there are none.
  ///
  /// @throws org.vexor.linux.KernelException EPERM without CAP_NET_ADMIN
  static List<Table> read() throws IOException {
    List<Table> tables = new ArrayList<>();
    if (Nftables.hasBaseChain()) {
      String listing = output("nft", "--json", "--stateless", "list", "ruleset");
      tables.addAll(NftablesListing.tables(listing, new HostTables()::iptablesRules));
    }
    for (String family : List.of("ip", "ip6")) {
      for (String table : List.of("raw", "mangle", "nat", "filter", "security")) {
        if (hasLegacyTable(family, table)) {
          String listing = output(family + "tables-legacy-save", "-t", table);
          tables.add(IptablesListing.table(family, table, listing));
        }
      }
    }
    return tables;
  }

  /// Lists a chain of iptables-nft. One rule that `nft` has added can make iptables refuse a whole
  /// table, so a limited number of chains are then listed on their own.
  private List<Rule> iptablesRules(Table table, String chain) {
    Map<String, List<Rule>> all = listedTables.computeIfAbsent(table, HostTables::listRules);
    if (!all.containsKey(chain) && ++singleChains <= MAX_SINGLE_CHAINS) {
      return listRules(table, chain).getOrDefault(chain, List.of());
    }
    return all.getOrDefault(chain, List.of());
  }

  /// Returns no rules if iptables fails, so that their extensions count as not understood.
  private static Map<String, List<Rule>> listRules(Table table, String... chain) {
    Stream<String> command = Stream.of(table.family + "tables-nft", "-t", table.name, "-S");
    try {
      return IptablesListing.rules(
          table, output(Stream.concat(command, Stream.of(chain)).toArray(String[]::new)));
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot list table " + table.name + " with iptables", e);
      return Map.of();
    }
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
