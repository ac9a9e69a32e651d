package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shredstream_key='k'            | run.shredstream_key          | use a udp:// source
          shredstream_bind='0.0.0.0:1'   | run.shredstream_bind         | use a udp:// source
          source=['shredstream://h:1/a'] | source                       | use udp://ADDR:PORT
          grpc_legacy_status_codes=true  | run.grpc_legacy_status_codes | handle FAILED_PRECONDITION
          """)
  void aRemovedKeyIsNamedWithItsStep(String line, String key, String step) throws IOException {
    CliRun check = run(NODE + line, Map.of(), "config check");
    assertEquals(2, check.exitCode());
    assertTrue(check.err().contains(key) && check.err().contains(step), check.err());
  }

  @Test
  void aRemovedVariableIsNamedWithItsStep() throws IOException {
    CliRun check = run(NODE, Map.of("VEXOR_RUN_SHREDSTREAM_KEY", "k"), "config check");
    assertEquals(2, check.exitCode());
    assertTrue(
        check.err().matches("(?s).*VEXOR_RUN_SHREDSTREAM_KEY.*use a udp:// source.*"), check.err());
  }
}
