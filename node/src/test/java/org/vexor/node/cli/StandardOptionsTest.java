package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.node.manual.CommandTree;
import org.vexor.testkit.EffectOf;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Tests `--help` and `--version` of every command.
final class StandardOptionsTest {
  private final CommandLine program = VexorCommand.commandLine(Map.of());

  private List<CommandSpec> commandsWith(String option) {
    return CommandTree.all(program.getCommandSpec()).stream()
        .filter(command -> command.optionsMap().containsKey(option))
        .toList();
  }

  /// Returns what the option prints. If it is ignored, the command itself is not run.
  private String output(CommandSpec command, String option) {
    var out = new StringWriter();
    String[] words = (command.qualifiedName() + " " + option).split(" ", -1);
    program.setOut(new PrintWriter(out, true));
    assertEquals(
        0,
        CommandLine.executeHelpRequest(
            program.parseArgs(Arrays.copyOfRange(words, 1, words.length))),
        command.qualifiedName());
    return out.toString();
  }

  @Test
  @EffectOf("* --help")
  void everyCommandPrintsItsHelp() {
    for (CommandSpec command : commandsWith("--help")) {
      String help = output(command, "--help");
      assertTrue(help.contains("Usage: " + command.qualifiedName()), help);
    }
  }

  @Test
  @EffectOf("* --version")
  void everyCommandPrintsTheVersion() {
    String version = CliRun.of("version").out();
    for (CommandSpec command : commandsWith("--version")) {
      assertEquals(version, output(command, "--version"), command.qualifiedName());
    }
  }
}
