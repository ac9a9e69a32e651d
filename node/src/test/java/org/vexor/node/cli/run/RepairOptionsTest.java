package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.cli.VexorCommand;
import org.vexor.runtime.NodeConfig;
import picocli.CommandLine;

/// Tests the effect of the repair flags and their configuration keys on the node's configuration.
final class RepairOptionsTest {
  @ParameterizedTest
  @CsvSource({
    "'', '', true, true",
    "--no-repair, '', false, true",
    "--no-serve-repair, '', true, false",
    "--no-repair --no-serve-repair, '', false, false",
    "--repair --serve-repair, '', true, true",
    "'', no_repair=true, false, true",
    "'', no_serve_repair=true, true, false",
    "'', no_repair=false, true, true",
    "'', no_serve_repair=false, true, true",
    "--repair, no_repair=true, true, true",
    "--serve-repair, no_serve_repair=true, true, true",
    "--no-repair, no_repair=false, false, true"
  })
  void eachNameDoesWhatItSays(
      String flags, String key, boolean repairs, boolean serves, @TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("vexor.toml"), "[run]\n" + key);
    var arguments =
        new ArrayList<>(
            List.of(
                "run",
                "--config=" + file,
                "--entrypoint=127.0.0.1:8001",
                "--rpc=localhost",
                "--ledger=" + directory.resolve("ledger")));
    if (!flags.isEmpty()) {
      arguments.addAll(List.of(flags.split(" ", -1)));
    }
    CommandLine commandLine = VexorCommand.commandLine(Map.of()).setExecutionStrategy(_ -> 0);
    assertEquals(0, commandLine.execute(arguments.toArray(String[]::new)));
    RunCommand run =
        commandLine.getParseResult().subcommand().commandSpec().commandLine().getCommand();
    var config = (NodeConfig) run.validate().getFirst();
    assertEquals(repairs, config.isRepairEnabled());
    assertEquals(serves, config.servesRepair());
  }
}
