package org.vexor.node.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// Tests the keys and variables that 0.7.1 accepted, and that no option has.
final class FormerKeysTest {
  private static final String NODE = "[run];shred_version=1;allow_unverified_shreds=true;";

  @TempDir private Path directory;

  /// Runs a command on a file, in which each `;` of `toml` becomes a line break.
  private CliRun run(String toml, Map<String, String> variables, String command)
      throws IOException {
    Path file = Files.writeString(directory.resolve("v.toml"), toml.replace(";", "\n"));
    var environment = new HashMap<>(variables);
    environment.put("VEXOR_CONFIG", file.toString());
    return CliRun.of(environment, command.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "run, shredstream_key, '\"missing.json\"'",
    "run, shredstream_bind, '\"0.0.0.0:20000\"'",
    "run, grpc_legacy_status_codes, true",
    "run, grpc_legacy_status_codes, false",
    "tpu.serve, v1, true"
  })
  void aRemovedKeyOrVariableIsIgnoredWithOneWarning(String table, String key, String value)
      throws IOException {
    String toml = table.equals("run") ? NODE : NODE + "[" + table + "];";
    assertIgnored(table + "." + key, run(toml + key + "=" + value, Map.of(), "config check"));

    String variable = ("VEXOR_" + table + "_" + key).replace('.', '_').toUpperCase(Locale.ROOT);
    toml += table.equals("run") ? "" : "listen='127.0.0.1:0'";
    assertIgnored(variable, run(toml, Map.of(variable, value), "config check"));
  }

  private static void assertIgnored(String name, CliRun run) {
    assertEquals(0, run.exitCode(), run.err());
    assertEquals(
        1, run.errLines().stream().filter(line -> line.contains(name + " is ignored")).count());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shredstream_key='k';source=['shredstream://h:1/a'] | use udp://ADDR:PORT
          v1=true                                            | run.v1 is not a known key
          """)
  void aRemovedSourceAndAnotherTablesKeyAreRefused(String lines, String error) throws IOException {
    CliRun check = run(NODE + lines, Map.of(), "config check");
    assertEquals(2, check.exitCode());
    assertTrue(check.err().contains(error), check.err());
  }

  @ParameterizedTest
  @CsvSource({
    "run, http, metrics",
    "proxy, http, metrics",
    "proxy, least_stake, min_stake",
    "proxy, bind_address, bound_udp",
    "localnet, http, metrics",
    "localnet, rpc, rpc_port",
    "doctor, http, http_versions",
    "tunnel.ip, http, http_versions",
    "tunnel.socks, http, http_versions",
    "tunnel.transparent, http, http_versions",
    "tunnel.udp, http, http_versions",
    "spy, bind, gossip_bind",
    "gossip.serve, bind, listen",
    "tpu.serve, bind, listen",
    "status, status_socket, socket"
  })
  void aRenamedKeyOrVariableSetsItsOption(String table, String former, String key)
      throws IOException {
    String command = table.replace('.', ' ');
    String shown =
        run("[%s];%s=3".formatted(table, former), Map.of(), "config show " + command).out();
    assertTrue(shown.lines().anyMatch(line -> line.startsWith(key + " = 3 ")), shown);

    String variable = ("VEXOR_" + table + "_" + former).replace('.', '_').toUpperCase(Locale.ROOT);
    shown =
        run("[%s];%s=3".formatted(table, key), Map.of(variable, "2"), "config show " + command)
            .out();
    assertTrue(shown.contains("%s = 2   (%s)".formatted(key, variable)), shown);

    String flag = "--" + former.replace('_', '-');
    CommandLine parser = VexorCommand.commandLine();
    for (String word : command.split(" ", -1)) {
      parser = requireNonNull(parser.getSubcommands().get(word));
    }
    assertFalse(parser.getCommandSpec().optionsMap().containsKey(flag));
  }

  @Test
  void configCheckGivesTheNewSpelling() throws IOException {
    CliRun check =
        run(
            NODE + "http=1;[spy];bind='127.0.0.1:1'",
            Map.of("VEXOR_RUN_HTTP", "2"),
            "config check");
    assertEquals(0, check.exitCode(), check.err());
    Path file = directory.resolve("v.toml");
    assertEquals(
        List.of(
            "warning: " + file + ": run.http was renamed; write run.metrics",
            "warning: VEXOR_RUN_HTTP was renamed; write VEXOR_RUN_METRICS",
            "warning: " + file + ": spy.bind was renamed; write spy.gossip_bind"),
        check.errLines());
  }

  @Test
  void theCurrentNameOverridesTheFormer() throws IOException {
    String toml = NODE + "http=1;metrics=2";
    assertTrue(run(toml, Map.of(), "config check").err().contains("run.http is ignored"));
    assertTrue(run(toml, Map.of(), "config show run").out().contains("metrics = 2 "));
    var variables = Map.of("VEXOR_RUN_HTTP", "3", "VEXOR_RUN_METRICS", "4");
    assertTrue(run(NODE, variables, "config check").err().contains("VEXOR_RUN_HTTP is ignored"));
    assertTrue(run(NODE, variables, "config show run").out().contains("metrics = 4 "));
  }

  @Test
  void onlyTheVariableOfTheProxysNameSetsTheCertificateName() throws IOException {
    assertTrue(
        run("[proxy];name='n'", Map.of(), "config show proxy")
            .out()
            .contains("cert_name: not set"));
    assertTrue(
        run("", Map.of("VEXOR_PROXY_NAME", "n"), "config show proxy")
            .out()
            .contains("cert_name = n "));
  }
}
