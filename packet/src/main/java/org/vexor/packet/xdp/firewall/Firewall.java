package org.vexor.packet.xdp.firewall;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.vexor.linux.KernelException;
import org.vexor.linux.host.HostFiles;
import org.vexor.linux.host.Reading;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.linux.netlink.Nftables;
import org.vexor.packet.Endpoint;
import org.vexor.packet.OptionName;
import org.vexor.packet.PortException;

/// A snapshot of the host's firewall, which decides whether automatic selection may use AF_XDP. XDP
/// runs before netfilter, so it would deliver the datagrams that the firewall drops.
///
/// @param rules the tables of nftables, including those of iptables-nft, and of iptables-legacy
/// @param failure why the rules could not be read, or an empty string
public record Firewall(Ruleset rules, String failure) {
  private static final String BYPASS = ", or bypass the firewall with ";
  private static final List<String> TOOL_DIRECTORIES = List.of("/usr/sbin", "/sbin", "/usr/bin");
  private static final int MAX_OUTPUT_BYTES = 1 << 22;
  private static final int TIMEOUT_SECONDS = 5;

  /// Stands for an ephemeral port that is not bound yet.
  private static final int EPHEMERAL_PORT = 49152;

  /// Reads the rules of the calling thread's network namespace. Starts no process if there are
  /// none.
  public static Firewall read() {
    var rules = new Ruleset();
    try {
      if (Nftables.hasFilterChain()) {
        rules.addNftables(output("nft", "--stateless", "list", "ruleset"));
      }
      for (String family : List.of("ip", "ip6")) {
        for (String table : List.of("raw", "mangle", "filter")) {
          if (hasLegacyTable(family, table)) {
            rules.addIptables(family, table, output(family + "tables-legacy-save", "-t", table));
          }
        }
      }
      return new Firewall(rules, "");
    } catch (KernelException e) {
      return new Firewall(rules, e.failure());
    } catch (IOException e) {
      return new Firewall(rules, String.valueOf(e.getMessage()));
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
        throw new IOException(tool + " lists more than 4 MiB");
      }
      int status = process.onExit().join().exitValue();
      if (status != 0) {
        throw new IOException(
            "%s exited with %d: %s".formatted(tool, status, errors.lines().findFirst().orElse("")));
      }
      return text;
    }
  }

  /// Returns the reason and the fix if the firewall may drop a datagram that arrives for `local` on
  /// `link`, or if its rules could not be read.
  public Optional<PortException> refusal(NetworkSnapshot network, Link link, Endpoint local) {
    if (!failure.isEmpty()) {
      return Optional.of(
          new PortException(
              "cannot read the firewall rules: " + failure,
              "install nftables, and grant CAP_NET_ADMIN as an ambient capability"
                  + BYPASS
                  + OptionName.BACKEND_AF_XDP));
    }
    Link input = network.link(link.master()).orElse(link);
    int port = local.port() == 0 ? EPHEMERAL_PORT : local.port();
    List<Endpoint> own =
        network.addresses().stream()
            .filter(address -> address.interfaceIndex() == input.index())
            .map(address -> new Endpoint(address.high(), address.low(), port))
            .filter(address -> local.isAnyLocal() && address.isIpv4() == local.isIpv4())
            .toList();
    return (own.isEmpty() ? Stream.of(local.withPort(port)) : own.stream())
        .flatMap(target -> rules.droppingRule(new RuleMatcher(input.name(), target)).stream())
        .findFirst()
        .map(rule -> refusal(rule, local.port()));
  }

  private static PortException refusal(String rule, int port) {
    String target = port == 0 ? "an ephemeral port" : "UDP port " + port;
    String accept =
        "accept it ahead of that rule (`ufw prepend allow %d/udp`, `firewall-cmd --permanent --add-port=%<d/udp && firewall-cmd --reload`)"
            .formatted(port);
    return new PortException(
        "the firewall can drop datagrams to " + target + ": " + rule,
        (port == 0 ? "bind a port that it accepts" : accept) + BYPASS + OptionName.BACKEND_AF_XDP);
  }
}
