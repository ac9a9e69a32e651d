package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.vexor.testkit.Fixtures;
import org.vexor.testkit.net.FreePorts;

/// Runs `vexor` as a process and lists the names that users depend on: flags, configuration keys,
/// JSON fields, metrics, HTTP routes and status rows. Each name has one of these forms:
///
/// - `flag COMMAND --NAME` or `flag COMMAND -LETTER`
/// - `key TABLE.KEY`
/// - `json COMMAND EVENT.PATH`, where `EVENT` is the document's `event` field, if it has one
/// - `metric COMMAND NAME TYPE` or `metric COMMAND NAME{LABEL}`
/// - `metric reference NAME`, for each metric in docs/metrics.md
/// - `route PORT PATH`
/// - `row NAME`
///
/// To record the names of a release for [ReleasedInterfaceTest], run [#main] in that release's
/// `node` directory with its jars on the class path, and remove the lines that depend on the host
/// or on timing.
final class InterfaceProbe {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern SUBCOMMAND =
      Pattern.compile("__fish_seen_subcommand_from ([\\w-]+)");

  /// Matches an option in a fish completion rule: `-l NAME` for a long one, or `-s LETTER` for a
  /// short one.
  private static final Pattern FLAG = Pattern.compile(" -([ls]) ([\\w-]+)");

  /// Matches a line of the configuration template, even if it is commented out: a table header
  /// (group 1) or a key (group 2).
  private static final Pattern TABLE_OR_KEY = Pattern.compile("#?\\[+([\\w.]+)]+|#?(\\w+) = .*");

  private static final Pattern METRIC_LABEL = Pattern.compile("[{,](\\w+)=\"");

  private static final Pattern STATUS_ROW =
      Pattern.compile("(?:Row\\.(?:named|ifPresent)\\(\\s*|String NAME = )\"([^\"]+)\"[,);]");

  private static final Pattern METRIC_ROW = Pattern.compile("(?m)^\\| `(\\w+)");

  /// The paths that the manual shows.
  private static final List<String> PATHS =
      List.of(
          "/ /figures /metrics /livez /readyz /readyz/streams /readyz/rpc /readyz/websocket /health /entries"
              .split(" ", -1));

  private final SortedSet<String> names = new TreeSet<>();
  private final Path directory;

  private InterfaceProbe(Path directory) {
    this.directory = directory;
  }

  /// Prints the names, one per line. The argument is an empty directory that only its owner can
  /// access.
  public static void main(String[] arguments) throws Exception {
    collectNames(Path.of(arguments[0])).forEach(System.out::println);
  }

  static SortedSet<String> collectNames(Path directory) throws Exception {
    var probe = new InterfaceProbe(directory);
    probe.collectFlags();
    probe.collectConfigurationKeys();
    probe.collectStatusRows();
    probe.collectReferenceMetrics();
    probe.collectJsonFields("version", run("version", "--json"));
    probe.collectJsonFields(
        "decode",
        run(
            "shreds",
            "decode",
            "--json",
            Fixtures.solana("alpenglow/certificates.shreds.gz").toString()));
    probe.probeCluster();
    probe.probeProxy();
    return probe.names;
  }

  private void collectFlags() throws Exception {
    for (String line : run("completion", "fish")) {
      String rule = line.split(" -d ", 2)[0];
      String command =
          String.join(
              " ", SUBCOMMAND.matcher(rule).results().map(match -> match.group(1)).toList());
      FLAG.matcher(rule)
          .results()
          .forEach(
              flag ->
                  names.add(
                      "flag "
                          + command
                          + (flag.group(1).equals("l") ? " --" : " -")
                          + flag.group(2)));
    }
  }

  private void collectConfigurationKeys() throws Exception {
    String table = "";
    for (String line : run("config", "init", "-")) {
      Matcher match = TABLE_OR_KEY.matcher(line);
      if (!match.matches()) {
        continue;
      }
      if (match.group(1) != null) {
        table = match.group(1) + ".";
      } else {
        names.add("key " + table + match.group(2));
      }
    }
  }

  /// Reads the source, because some rows appear only during a fault.
  private void collectStatusRows() throws IOException {
    for (String module : List.of("runtime", "serve", "gateway", "node")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          STATUS_ROW
              .matcher(Files.readString(file))
              .results()
              .forEach(row -> names.add("row " + row.group(1)));
        }
      }
    }
  }

  /// Reads the generated reference, which includes the components that the probe does not start.
  private void collectReferenceMetrics() throws IOException {
    METRIC_ROW
        .matcher(Files.readString(Path.of("../docs/metrics.md")))
        .results()
        .forEach(row -> names.add("metric reference " + row.group(1)));
  }

  private void probeCluster() throws Exception {
    int rpcPort = FreePorts.reserve();
    try (var localnet =
        start(
            "localnet",
            "--json",
            "--nodes=2",
            "--tps=10",
            "--slot-ms=500",
            "--rpc-port=" + rpcPort)) {
      String entrypointOption = "--entrypoint=" + awaitField(localnet, "gossip_entrypoint");
      probeNode(entrypointOption, "--rpc=" + awaitField(localnet, "http"));
      collectJsonFields("spy", run("spy", entrypointOption, "--json", "--until=2", "--seconds=60"));
      collectMetrics("localnet", rpcPort);
      localnet.terminate();
      collectJsonFields("localnet", localnet.out());
    }
  }

  /// Runs a node until it has printed eight events about finalized blocks (lines with
  /// `total_stake`), and collects the names of the node and of the commands that query it.
  private void probeNode(String entrypointOption, String rpcOption) throws Exception {
    int httpPort = FreePorts.reserve();
    int grpcPort = FreePorts.reserve();
    int ssePort = FreePorts.reserve();
    int rpcPort = FreePorts.reserve();
    Path socket = directory.resolve("node.sock");
    String ledger = directory.resolve("ledger").toString();
    try (var node =
        start(
            "run",
            entrypointOption,
            rpcOption,
            "--status-socket=" + socket,
            "--tvu-bind=127.0.0.1:0",
            "--backend=udp",
            "--events=-",
            "--retransmit",
            "--metrics=" + httpPort,
            "--grpc=" + grpcPort,
            "--sse=" + ssePort,
            "--rpc-bind=" + rpcPort,
            "--ledger=" + ledger)) {
      node.await(
          () -> node.out().stream().filter(line -> line.contains("\"total_stake\"")).count() >= 8);
      try (var stream = start("stream", "http://127.0.0.1:" + grpcPort, "--json")) {
        // A slot event or a gap can precede the first transaction.
        Predicate<String> isTransaction = line -> line.contains("\"event\":\"transaction\"");
        stream.await(() -> stream.out().stream().anyMatch(isTransaction));
        collectJsonFields("stream", stream.out().stream().filter(isTransaction).limit(1).toList());
      }
      collectJsonFields("status", run("status", "--json", "--socket=" + socket));
      collectMetrics("run", httpPort);
      collectRoutes("metrics", httpPort);
      collectRoutes("sse", ssePort);
      collectRoutes("rpc", rpcPort);
      node.terminate();
      collectJsonFields("run", node.out().stream().filter(line -> line.startsWith("{")).toList());
    }
    collectJsonFields("ledger-info", run("ledger", "info", "--json", ledger));
  }

  private void probeProxy() throws Exception {
    int httpPort = FreePorts.reserve();
    Path socket = directory.resolve("proxy.sock");
    try (var proxy =
        start(
            "proxy",
            "--json",
            "--status-socket=" + socket,
            "--listen=127.0.0.1:0",
            "--self-signed=" + directory,
            "--metrics=" + httpPort)) {
      proxy.await(() -> !proxy.out().isEmpty() && Files.exists(socket));
      collectJsonFields("proxy-status", run("status", "--json", "--socket=" + socket));
      collectMetrics("proxy", httpPort);
      proxy.terminate();
      collectJsonFields("proxy", proxy.out());
    }
  }

  private void collectRoutes(String portName, int port) throws IOException {
    assertEquals(HttpURLConnection.HTTP_NOT_FOUND, statusOf(port, "/absent"), portName);
    for (String path : PATHS) {
      if (statusOf(port, path) != HttpURLConnection.HTTP_NOT_FOUND) {
        names.add("route " + portName + " " + path);
      }
    }
  }

  private static int statusOf(int port, String path) throws IOException {
    var connection =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    connection.setReadTimeout(60_000);
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  private void collectMetrics(String command, int port) throws IOException {
    var connection = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
    connection.setReadTimeout(60_000);
    try (InputStream in = connection.getInputStream()) {
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        if (line.startsWith("# TYPE ")) {
          names.add(line.replace("# TYPE", "metric " + command));
        } else if (!line.startsWith("#")) {
          METRIC_LABEL
              .matcher(line)
              .results()
              .forEach(
                  label ->
                      names.add(
                          "metric %s %s{%s}"
                              .formatted(
                                  command, line.substring(0, line.indexOf('{')), label.group(1))));
        }
      }
    }
  }

  private void collectJsonFields(String command, List<String> lines) throws IOException {
    try (var documents =
        JSON.readerFor(JsonNode.class).<JsonNode>readValues(String.join("\n", lines))) {
      for (JsonNode document : documents.readAll()) {
        collectFieldPaths("json " + command + " " + document.path("event").asText(), document);
      }
    }
  }

  private void collectFieldPaths(String path, JsonNode value) {
    if (value.isObject()) {
      value.forEachEntry(
          (name, child) -> {
            names.add(path + "." + name);
            collectFieldPaths(path + "." + name, child);
          });
    } else {
      value.forEach(element -> collectFieldPaths(path + "[]", element));
    }
  }

  /// Waits for a JSON line on standard output that has `field`, and returns the value.
  static String awaitField(VexorProcess process, String field) throws IOException {
    Predicate<String> hasField = line -> line.contains('"' + field + "\":");
    process.await(() -> process.out().stream().anyMatch(hasField));
    return JSON.readTree(process.out().stream().filter(hasField).findFirst().orElseThrow())
        .path(field)
        .asText();
  }

  static VexorProcess start(String... arguments) throws IOException {
    return VexorProcess.startWithEnvironment(
        Map.of("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1"), arguments);
  }

  private static List<String> run(String... arguments) throws Exception {
    try (var process = start(arguments)) {
      assertEquals(0, process.awaitExit(), () -> List.of(arguments) + ": " + process.err());
      return process.out();
    }
  }
}
