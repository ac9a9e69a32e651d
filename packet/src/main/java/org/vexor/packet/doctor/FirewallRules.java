package org.vexor.packet.doctor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/// The host's firewall rules, searchable by UDP port. They apply to kernel sockets but not to
/// AF_XDP, because XDP runs before netfilter.
///
/// @param text the output of `nft list ruleset` or `iptables-save`
@API(status = API.Status.INTERNAL)
public record FirewallRules(String text) {
  /// The commands that list the rules. `nft` comes first, because it also lists the rules of
  /// iptables-nft.
  private static final List<List<String>> LIST_COMMANDS =
      List.of(List.of("nft", "list", "ruleset"), List.of("iptables-save"));

  private static final List<String> TOOL_DIRECTORIES = List.of("/usr/sbin", "/sbin", "/usr/bin");
  private static final int MAX_OUTPUT_BYTES = 1 << 22;
  private static final long TIMEOUT_MS = 2_000;

  /// Matches the UDP destination ports of a rule.
  ///
  /// - Group `nft`: `udp dport 9004` or `udp dport { 53, 8000-10000 }`
  /// - Group `iptables`: `--dport 9004` or `--dports 53,8000:10000`
  private static final Pattern PORTS =
      Pattern.compile(
          "udp dport (?<nft>\\{[^}]*}|[\\w-]+)|-p udp .*--dports? (?<iptables>[\\d:,]+)");

  private static final Pattern DROP_OR_REJECT = Pattern.compile("\\b(drop|reject|DROP|REJECT)\\b");

  /// Matches a port, or a range of ports such as `8000-10000` or `8000:10000`.
  private static final Pattern RANGE = Pattern.compile("(\\d+)(?:\\s*[-:]\\s*(\\d+))?");

  /// Reads the rules of the calling thread's network namespace with `nft` or, if that is not
  /// installed, with `iptables-save`. This usually takes a few milliseconds. Returns empty if
  /// neither tool is installed or the tool fails, for example without CAP_NET_ADMIN.
  public static Optional<FirewallRules> read() {
    for (List<String> tool : LIST_COMMANDS) {
      for (String directory : TOOL_DIRECTORIES) {
        Path program = Path.of(directory, tool.getFirst());
        if (Files.isExecutable(program)) {
          List<String> command = new ArrayList<>(tool);
          command.set(0, program.toString());
          return output(command).map(FirewallRules::new);
        }
      }
    }
    return Optional.empty();
  }

  /// Runs a command and returns its standard output. Returns empty if the command fails, times out
  /// or prints more than [#MAX_OUTPUT_BYTES].
  private static Optional<String> output(List<String> command) {
    try {
      // Redirect to a file, so that a full pipe cannot block the child.
      Path file = Files.createTempFile("vexor-rules", ".txt");
      try {
        Process process =
            new ProcessBuilder(command)
                .redirectOutput(file.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        process.getOutputStream().close();
        boolean exited = process.waitFor(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        if (!exited) {
          process.destroyForcibly();
        }
        return exited && process.exitValue() == 0 && Files.size(file) <= MAX_OUTPUT_BYTES
            ? Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1))
            : Optional.empty();
      } finally {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /// Returns the rules that list this UDP destination port by number or in a range, each as a line
  /// of [#text]. Rules without a port, named sets and default policies are not considered.
  public List<String> naming(int port) {
    return text.lines().map(String::strip).filter(line -> matchesPort(line, port)).toList();
  }

  /// Returns the rules that list this UDP destination port (see [#naming]) and that drop or reject
  /// datagrams.
  public List<String> refusing(int port) {
    return naming(port).stream().filter(line -> DROP_OR_REJECT.matcher(line).find()).toList();
  }

  private static boolean matchesPort(String line, int port) {
    Matcher rule = PORTS.matcher(line);
    if (!rule.find()) {
      return false;
    }
    String ports = rule.group("nft") == null ? rule.group("iptables") : rule.group("nft");
    Matcher range = RANGE.matcher(ports);
    while (range.find()) {
      long first = Long.parseLong(range.group(1));
      long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
      if (first <= port && port <= last) {
        return true;
      }
    }
    return false;
  }
}
