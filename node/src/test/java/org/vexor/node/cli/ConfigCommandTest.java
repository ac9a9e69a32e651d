package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.StartupKeys;
import org.vexor.node.settings.VexorToml;
import org.vexor.testkit.Fixtures;

final class ConfigCommandTest {
  @TempDir private Path directory;

  /// Writes `vexor.toml` and returns its path. A backslash followed by `n` becomes a line break.
  private Path writeConfig(String text) throws Exception {
    return Files.writeString(directory.resolve("vexor.toml"), text.replace("\\n", "\n"));
  }

  /// Runs a command in this process, with the given environment variables.
  private static CliRun run(Map<String, String> environment, String... arguments) {
    var out = new StringWriter();
    var err = new StringWriter();
    int exitCode =
        VexorCommand.commandLine(environment)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(arguments);
    return new CliRun(exitCode, out.toString(), err.toString());
  }

  @Test
  void checkTakesTheRpcNodeFromTheEnvironment() throws Exception {
    String file = writeConfig("[run]\nentrypoint = '127.0.0.1:8001'").toString();
    assertTrue(run(Map.of(), "config", "check", file).err().contains("leader schedule"));
    CliRun check = run(Map.of("VEXOR_RUN_RPC", "http://127.0.0.1:8899"), "config", "check", file);
    assertEquals(0, check.exitCode(), check.err());
  }

  @Test
  void checkTakesTheProxyFromTheEnvironment() throws Exception {
    String file = writeConfig("[masque]\nenabled = true\npolicy = 'require'").toString();
    assertEquals(2, run(Map.of(), "config", "check", file).exitCode());
    CliRun check = run(Map.of("VEXOR_MASQUE_PROXY_HOST", "127.0.0.1"), "config", "check", file);
    assertEquals(0, check.exitCode(), check.err());
  }

  /// The sample is the output of `config init`. It has every table, and every key as a comment.
  @Test
  void acceptsTheFileOfTheFirstRelease() throws Exception {
    Path file = directory.resolve("vexor.toml");
    Fixtures.copyResource(getClass(), "vexor-c46e6e7.toml", file);
    CliRun check = run(Map.of(), "config", "check", file.toString());
    assertEquals(0, check.exitCode(), check.err());
    assertEquals("", check.err());

    Files.writeString(file, Files.readString(file).replace("#nodes = 5", "nodes = 7"));
    CliRun show = run(Map.of(), "config", "show", "--config", file.toString(), "localnet");
    assertTrue(show.out().contains("nodes = 7"), show.toString());
  }

  @Test
  void initWritesAValidFileAndNeverOverwrites() {
    Path file = directory.resolve("new.toml");
    assertEquals(0, CliRun.of("config", "init", file.toString()).exitCode());
    assertEquals("", CliRun.of("config", "check", file.toString()).err());
    CliRun secondInit = CliRun.of("config", "init", file.toString());
    assertEquals(2, secondInit.exitCode());
    assertTrue(secondInit.err().contains("file exists"), secondInit.err());
  }

  @ParameterizedTest
  @CsvSource({
    "ledger, 21, '', 0",
    "ledger, 30, '', 2",
    "ledger/other-cluster, 30, '', 2",
    "ledger, 30, ledger_size = 20, 0"
  })
  void aLedgerFarAboveTheDefaultSizeNeedsTheOption(
      String path, long gib, String setting, int exitCode) throws Exception {
    Path segment =
        Files.createDirectories(directory.resolve(path)).resolve("segment-0000000000000001.shreds");
    try (var sparse = new RandomAccessFile(segment.toFile(), "rw")) {
      sparse.setLength(gib << 30);
    }
    Path file =
        writeConfig(
            "[run]\nshred_version = 1\nallow_unverified_shreds = true\nledger = '%s'\n%s"
                .formatted(directory.resolve("ledger"), setting));
    CliRun check = CliRun.of("config", "check", file.toString());
    assertEquals(exitCode, check.exitCode(), check.err());
    assertEquals(exitCode == 2, check.err().contains("holds 30 GiB"), check.err());
    String advice = path.equals("ledger") ? "to 20 to purge it" : "delete the other-cluster";
    assertEquals(exitCode == 2, check.err().contains(advice), check.err());
  }

  @Test
  void refusesAnEmptyPathForEveryOption() throws Exception {
    List<String> checked = new ArrayList<>();
    List<String> accepted = new ArrayList<>();
    for (OptionTable table : OptionTable.all(VexorCommand.commandLine().getCommandSpec())) {
      for (var option : table.options().entrySet()) {
        // upstream_auth also takes inline credentials, and has the message of those.
        if (option.getValue().paramLabel().matches("FILE|DIR|PATH|KEYPAIR")
            && !option.getKey().equals("upstream_auth")) {
          String required =
              switch (table.name()) {
                case "run" -> "shred_version = 1\nrpc = 'localhost'\n";
                case "aggregate" -> "listen = '1'\n";
                case "proxy" ->
                    "listen = '127.0.0.1:1'\nupstream = '127.0.0.1:2'\n"
                        + (option.getKey().equals("self_signed") ? "" : "self_signed = 'pki'\n");
                default -> "";
              };
          String text = "[%s]\n%s%s = ''".formatted(table.name(), required, option.getKey());
          CliRun check = CliRun.of("config", "check", writeConfig(text).toString());
          boolean isRefused = check.exitCode() == 2 && check.err().contains("the path is empty");
          (isRefused ? checked : accepted).add(text + ": " + check.err());
        }
      }
    }
    assertEquals(List.of(), accepted);
    assertTrue(checked.size() > 40, checked.toString());
  }

  /// Gossip takes a random port if the TVU, Votor or serve repair has its default port.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tvu_bind = "0.0.0.0:9002"                     | 0
          votor_bind = "0.0.0.0:9002"                   | 0
          ledger = "ledger"\\nserve_repair_port = 9002  | 0
          tvu_bind = "0.0.0.0:9002"\\ngossip_port = 9002 | 2
          source = ["udp://127.0.0.1:9002"]             | 2
          """)
  void refusesTheDefaultGossipPortOnlyIfTheNodeCannotStart(String keys, int exitCode)
      throws Exception {
    Path file = writeConfig("[run]\nentrypoint = ['127.0.0.1:1']\nrpc = 'localhost'\n" + keys);
    CliRun check = CliRun.of("config", "check", file.toString());
    assertEquals(exitCode, check.exitCode(), check.err());
    assertEquals(exitCode == 2, check.err().contains("both use UDP port 9002;"), check.err());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gossip_bind = "0.0.0.0:9004"                            | 9004
          votor_bind = "127.0.0.1:9004"                           | 9004
          ledger = "ledger"\\nserve_repair_port = 9004            | 9004
          source = ["udp://127.0.0.1:9004"]                       | 9004
          source = ["udp://[::]:9004"]                            |
          source = ["udp://127.0.0.2:9004"]                       |
          source = ["udp://239.0.0.1:9", "udp://239.0.0.2:9"]     |
          source = ["udp://239.0.0.1:9004?interface=lo"]          | 9004
          source = ["udp://239.0.0.1:9", "udp://239.0.0.2:9?interface=lo"] |
          source = ["udp://239.0.0.1:9004"]                       |
          source = ["udp://239.0.0.1:9", "udp://0.0.0.0:9"]       | 9
          """)
  void refusesTwoListenersOnOneUdpPort(String keys, @Nullable Integer sharedPort) throws Exception {
    Path file =
        writeConfig(
            "[run]\nentrypoint = ['127.0.0.1:1']\nrpc = 'localhost'\ntvu_bind = '127.0.0.1:9004'\n"
                + keys);
    CliRun check = CliRun.of("config", "check", file.toString());
    assertEquals(sharedPort == null ? 0 : 2, check.exitCode(), check.err());
    assertEquals(
        sharedPort != null,
        check.err().contains("both use UDP port " + sharedPort + ";"),
        check.err());
  }

  @Test
  void everyCommandWithSettingsHasItsTable() {
    List<OptionTable> tables = OptionTable.all(VexorCommand.commandLine().getCommandSpec());
    Set<String> topLevelTables =
        tables.stream()
            .map(each -> each.name().split("\\.", -1)[0])
            .collect(Collectors.toCollection(TreeSet::new));
    topLevelTables.add(VexorToml.MASQUE);
    assertEquals(new TreeSet<>(VexorToml.TABLES), topLevelTables);
  }

  @ParameterizedTest
  @CsvSource({"config check", "config show run", "spy"})
  void anEmptyConfigVariableIsNamed(String command) {
    CliRun result = run(Map.of("VEXOR_CONFIG", ""), command.split(" ", -1));
    assertEquals(2, result.exitCode());
    assertEquals(
        List.of("vexor: VEXOR_CONFIG is empty; name a file, or unset it"), result.errLines());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [run]\\ncluster = "TESTNET"\\nbackend = "AF_XDP"\\nxdp_mode = "Native"\\nqueues = "ALL"
          [run]\\ncluster = "Localnet:9000"\\nthreads = "AUTO"\\nidle = "Spin"
          [run]\\ncluster = "Mainnet-Beta"\\n[masque]\\nenabled = true\\nproxy_host = "h"\\npolicy = "RACE"
          [proxy]\\nlisten = "127.0.0.1:4443"\\nself_signed = "pki"\\ntransports = ["UDP"]
          """)
  void keywordsMayHaveAnyLetterCase(String toml) throws Exception {
    CliRun check = CliRun.of("config", "check", writeConfig(toml).toString());
    assertEquals("", check.err());
    assertEquals(0, check.exitCode());
  }

  @Test
  void commandLineOverridesEnvironmentOverridesFile() throws Exception {
    Path file =
        writeConfig(
            """
            [shreds.decode]
            leader = "file"
            """);
    var environment = Map.of("VEXOR_CONFIG", file.toString());
    // Each value is an invalid public key, so the error message shows which one was used.
    assertTrue(run(environment, "shreds", "decode", "x").err().contains("--leader file"));
    var environmentWithLeader =
        Map.of("VEXOR_CONFIG", file.toString(), "VEXOR_SHREDS_DECODE_LEADER", "environment");
    assertTrue(
        run(environmentWithLeader, "shreds", "decode", "x").err().contains("--leader environment"));
    assertTrue(
        run(environmentWithLeader, "shreds", "decode", "x", "--leader", "typed")
            .err()
            .contains("--leader typed"));
  }

  @Test
  void environmentVariablesAreValidated() {
    var invalidPolicy = Map.of("VEXOR_MASQUE_ENABLED", "true", "VEXOR_MASQUE_POLICY", "never");
    String message =
        run(invalidPolicy, "run", "--shred-version", "1", "--tvu-bind", "127.0.0.1:0").err();
    assertTrue(message.contains("'never' is not one of"), message);
    var misspelt = Map.of("VEXOR_RUN_TVU_BND", "x");
    assertTrue(run(misspelt, "run").err().contains("did you mean 'VEXOR_RUN_TVU_BIND'?"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [run]\\ntvu_bnd = "x"            | run.tvu_bnd is not a known key; did you mean 'tvu_bind'?
          [run]\\nshred_version = "five"   | run.shred_version: 'five' is not an integer
          [run]\\nbackend = "afxpd"        | afxpd
          [run]\\nentrypoint = ["h"]       | run.entrypoint
          [run]\\nledger = "x"             | set run.cluster NAME
          [run]\\nlog-level = "loud"       | run.log_level
          [run]\\na-b = 1\\na_b = 2         | a_b is set twice
          [aggregate]\\nlisten="0.0.0.0:1" | requires authentication
          [run]\\ncheck_poh = 1            | run.check_poh is not true or false
          [run]\\ntvu_bind = ["a", "b"]    | run.tvu_bind takes one value, not 2
          [tpu.sevre]\\nbind = "x"         | tpu.sevre is not a known key; did you mean 'serve'?
          [tpu]\\nbind = "x"               | tpu.bind is not a known key
          cluster = "testnet"              | add the table of its command above it, such as [run]
          [runn]\\nseconds = 1             | runn is not a known key; did you mean 'run'?
          [proxy]\\nlissten = "x"          | proxy.lissten is not a known key; did you mean 'listen'?
          [proxy.limits]\\ntunnel = 1      | proxy.limits.tunnel is not a known key
          [masque]\\nenabled = true        | no MASQUE proxy address
          [masque]\\nenabled=true\\nproxy_host="h"\\nca="none.pem" | none.pem: no such file
          [run]\\nshred_version=1\\nrpc="localhost"\\nuser="no-such-user"           | no such user
          [run]\\nshred_version=1\\nrpc="localhost"\\ngrpc=9010\\nhttp="0.0.0.0:9010" | both use TCP port 9010
          [run]\\nentrypoint = "127.0.0.1:1" | without a leader schedule: set run.rpc
          [run]\\nledger_size = 99999999999                        | out of range
          [run]\\nshred_version=1\\nrpc="localhost"\\nreport_to="http://h:1"\\nreport_as="Zürich" | a node name has
          [proxy]\\nlisten="127.0.0.1:1"\\nself_signed="p"\\nname="a b"         | proxy name 'a b'
          [proxy]\\nlisten="127.0.0.1:1"\\nself_signed="p"\\npacket_bytes=70000 | 70000
          [proxy]\\nlisten="127.0.0.1:1"\\nself_signed="p"\\nlink_mbps=10001 | link_mbps = 10001
          [proxy]\\nlisten="127.0.0.1:1"\\nself_signed="p"\\nip_pool=["10.0.0.1/32"] | ip_pool
          [proxy]\\nlisten="127.0.0.1:9010"\\nself_signed="p"\\nhttp=9010 | proxy.listen and proxy.metrics both use TCP port 9010
          [proxy]\\nlisten="127.0.0.1:9010"\\nself_signed="p"\\nmetrics="0.0.0.0:9010" | proxy.listen and proxy.metrics both use
          [run]\\nurl = "a"\\nrpc = "b" | is set twice, as rpc and url
          [masque]\\npolicy = "require"    | masque.policy require has no effect without masque.enabled
          [run]\\nmasque_proxy_host = "h"  | is not a known key; write proxy_host in [masque]
          [run]\\ngossip_hst = "h"         | did you mean 'gossip_port'?
          [run]\\nledger = ledger          | line 2: not valid TOML: a string needs straight quotes, as in ledger = "VALUE"
          [run]\\nmetrics = 127.0.0.1:80   | as in metrics = "VALUE"
          [run]\\nrpc = [http://h]         | as in rpc = ["VALUE"]
          [run]\\nrpc = [\\n  testnet,\\n]   | line 3: not valid TOML: a string needs
          [run]\\nquiet = true\\nquiet = true\\nidle = 1 | Duplicate key
          [run]\\nledger = "~root/ledger"  | run.ledger: ~root/ledger: only ~/ is expanded
          [run]\\nshred_version=1\\nrpc="localhost"\\nledger="pom.xml"      | run.ledger pom.xml: not a directory
          [run]\\nshred_version=1\\nrpc="localhost"\\nledger="pom.xml/a/b"  | not a directory
          [run]\\nshred_version=1\\nrpc="localhost"\\nlog="missing/a"       | run.log missing/a cannot be written: no such file
          [run]\\nshred_version=1\\nrpc="localhost"\\nevents="src"          | run.events src cannot be written: Is a directory
          [run]\\nshred_version=1\\nrpc="localhost"\\ntvu_cpus=[9999]       | run.tvu_cpus: CPU 9999 is not available
          [run]\\nentrypoint="127.0.0.1:1"\\nrpc="localhost"\\nledger="l"\\nsource="private+udp://127.0.0.1:2" | add run.no_serve_repair
          [proxy]\\nlisten="127.0.0.1:1"\\nself_signed="p"\\naccess_log="missing/a" | proxy.access_log missing/a cannot be written
          [proxy.limits]\\nidle_seconds = 5 | idle_seconds
          [masque]\\npolicy = "never"      | masque policy 'never' is not one of
          """)
  void checkReportsEachErrorInOneLine(String text, String message) throws Exception {
    CliRun check = CliRun.of("config", "check", writeConfig(text).toString());
    assertEquals(2, check.exitCode());
    assertEquals(1, check.errLines().size());
    assertTrue(check.err().contains(message), check.err());
  }

  @Test
  void theTemplateHasEveryProxyKey() {
    String template = CliRun.of("config", "init", "-").out();
    String table =
        template.substring(template.indexOf("[proxy]"), template.indexOf("[proxy.limits]"));
    for (ConfigKey key : VexorToml.keys(VexorToml.PROXY)) {
      // The template comments out every key.
      assertTrue(table.contains("\n#" + key.name() + " = "), key.name());
    }
  }

  @Test
  void showPrintsTheSourceOfEachValue() throws Exception {
    Path file = writeConfig("[tpu.serve]\nbind = \"127.0.0.1:1\"\n");
    CliRun show = CliRun.of("config", "show", "--config", file.toString(), "tpu", "serve");
    assertTrue(show.out().contains("listen = 127.0.0.1:1   (" + file + ": tpu.serve.bind)"));
    assertTrue(show.out().contains("\nidentity: not set\n"), show.out());
    assertTrue(CliRun.of("config", "show", "version").err().contains("choose one of: run"));
  }

  @Test
  void roleTemplatesAreValid() throws Exception {
    Path file =
        writeConfig(CliRun.of("config", "init", "--role", "node,proxy,aggregator", "-").out());
    assertEquals("", CliRun.of("config", "check", file.toString()).err());
  }

  @Test
  void showHidesSecretsAndPrintsDefaults() throws Exception {
    Path file =
        writeConfig(
            "[run]\nrpc = ['https://a/?k=SECRET', 'https://b/SECRET', 'https://u:SECRET@c', 'u:SECRET@d:1']");
    String shown = CliRun.of("config", "show", "run", "--config", file.toString()).out();
    assertTrue(shown.contains("rpc = https://a/*** https://b/*** https://***@c ***@d:1 "), shown);
    assertTrue(shown.contains("tvu_bind = 0.0.0.0:9004   (default)"), shown);
  }

  @Test
  void kubernetesServiceVariablesAreIgnored() throws Exception {
    var table =
        OptionTable.all(VexorCommand.commandLine().getCommandSpec()).stream()
            .filter(each -> each.name().equals("run"))
            .findFirst()
            .orElseThrow();
    // Kubernetes sets variables like these for services named `vexor-run` and `vexor-masque-proxy`.
    var serviceVariables =
        Map.of(
            "VEXOR_RUN_SERVICE_HOST",
            "h",
            "VEXOR_RUN_PORT",
            "tcp://h:1",
            "VEXOR_RUN_PORT_1_UDP_ADDR",
            "h",
            "VEXOR_MASQUE_PROXY_PORT",
            "udp://h:1");
    assertEquals(
        Map.of(),
        org.vexor.node.settings.Settings.of(table, Optional.empty(), serviceVariables).byKey());
  }

  @Test
  void aReloadNamesTheKeysThatNeedARestart() throws Exception {
    var table =
        OptionTable.all(VexorCommand.commandLine().getCommandSpec()).stream()
            .filter(each -> each.name().equals("proxy"))
            .findFirst()
            .orElseThrow();
    var keys =
        new StartupKeys(table, Optional.of(writeConfig("[proxy]\nhttp = '1'\nquiet = true")));
    writeConfig("[proxy]\nhttp = '2'\nquiet = true\nallow = []");
    assertEquals("; restart to apply metrics", keys.restartNotice());
  }

  @Test
  void refusesDeepNesting() throws Exception {
    for (String nestedToml :
        List.of("a = " + "[".repeat(2_000) + "]".repeat(2_000), "a.".repeat(50_000) + "a = 1")) {
      CliRun check = CliRun.of("config", "check", writeConfig("[run]\n" + nestedToml).toString());
      assertEquals(2, check.exitCode(), check.err());
    }
  }
}
