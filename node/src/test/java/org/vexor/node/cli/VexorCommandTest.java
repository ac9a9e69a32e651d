package org.vexor.node.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.node.manual.CommandTree;
import org.vexor.testkit.EffectOf;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

final class VexorCommandTest {
  @Test
  void helpNamesEveryCommand() {
    CliRun help = CliRun.of("--help");
    assertEquals(0, help.exitCode());
    for (String command : VexorCommand.commandLine().getSubcommands().keySet()) {
      assertTrue(help.out().contains("\n  " + command), command);
    }
  }

  @Test
  void theHelpOptionFits40LinesAndPointsToTheRest() {
    for (CommandSpec command : CommandTree.all(VexorCommand.commandLine().getCommandSpec())) {
      command.usageMessage().autoWidth(false).width(80);
      String brief = command.commandLine().getUsageMessage(Help.Ansi.OFF);
      assertTrue(brief.lines().count() <= 40, brief);
      String helpCommand = "'" + command.qualifiedName().replace("vexor", "vexor help");
      assertTrue(brief.equals(fullHelp(command)) || brief.contains(helpCommand), brief);
    }
  }

  private static String fullHelp(CommandSpec command) {
    return new HelpPage(command, Help.defaultColorScheme(Help.Ansi.OFF)).full();
  }

  @Test
  void theTopLevelHelpLoadsNoCommand() {
    CommandLine program = VexorCommand.commandLineFor("--help");
    assertEquals(Set.of(), program.getSubcommands().keySet());
    assertEquals(CliRun.of("--help").out(), program.getUsageMessage(Help.Ansi.OFF));
  }

  @Test
  void theHelpCommandHasTheOptionsThatTheHelpOptionOmits() {
    String brief = CliRun.of("run", "--help").out();
    String full = CliRun.of("help", "run").out();
    assertTrue(brief.contains("--cluster=") && brief.contains("Packet I/O"), brief);
    for (String option : List.of("--enable-masque", "--masque-proxy-host", "--masque-proxy-port")) {
      assertTrue(full.contains("\n  " + option) && !brief.contains(option), option);
    }
    assertTrue(CliRun.of("help").out().contains("Exit codes:"));
    assertTrue(CliRun.of("help", "tpu", "serve").out().startsWith("Usage: vexor tpu serve"));
    CliRun mistyped = CliRun.of("help", "tpu", "sevre");
    assertEquals(2, mistyped.exitCode());
    assertTrue(mistyped.err().contains(" or serve?"), mistyped.err());
  }

  @Test
  void loadsOnlyTheNamedSubcommand() {
    assertEquals(Set.of("run"), VexorCommand.commandLineFor("run").getSubcommands().keySet());
    Set<String> allCommands = VexorCommand.commandLine().getSubcommands().keySet();
    assertEquals(allCommands, VexorCommand.commandLineFor("help", "run").getSubcommands().keySet());
    assertEquals(allCommands, VexorCommand.commandLineFor("rnu").getSubcommands().keySet());
    assertEquals(allCommands, VexorCommand.commandLineFor().getSubcommands().keySet());
  }

  @Test
  void completionContainsEveryCommandInEachShell() {
    for (String shell : new String[] {"bash", "zsh", "fish"}) {
      String script = CliRun.of("completion", shell).out();
      for (String command : VexorCommand.commandLine().getSubcommands().keySet()) {
        assertTrue(script.contains(command), shell + ": " + command);
      }
    }
    assertTrue(CliRun.of("completion", "zsh").out().startsWith("#compdef vexor\n"));
    assertEquals(2, CliRun.of("completion", "tcsh").exitCode());
  }

  @Test
  void helpFits80ColumnsWithoutBreakingWords() {
    for (CommandSpec command : CommandTree.all(VexorCommand.commandLine().getCommandSpec())) {
      String help = fullHelp(command);
      for (OptionSpec option : CommandTree.options(command)) {
        for (String word : String.join(" ", option.description()).split("\\s+", -1)) {
          assertTrue(help.contains(word), command.qualifiedName() + ": " + word);
        }
      }
      String brief = command.commandLine().getUsageMessage(Help.Ansi.OFF);
      (help + brief).lines().forEach(line -> assertTrue(line.length() <= 80, line));
    }
  }

  @Test
  @EffectOf("version --json")
  void versionComesFromTheBuild() {
    CliRun version = CliRun.of("version");
    assertEquals(0, version.exitCode());
    assertTrue(
        version.out().matches("(?s)vexor \\d+\\.\\d+\\.\\d+\\S* \\(commit \\S+\\).*java 2[5-9].*"),
        version.out());
    assertEquals(version.out(), CliRun.of("--version").out());
    String json = CliRun.of("version", "--json").out();
    assertTrue(
        json.matches(
            "\\{\"vexor\":\"[^\"]+\",\"commit\":\"[^\"]+\",\"java\":\"[^\"]+\",\"system\":\"[^\"]+\"}\n"),
        json);
  }

  @Test
  void invalidArgumentsGiveOneErrorLineWithAHint() {
    for (String[] invalidArguments : new String[][] {{"--nope"}, {"nope"}, {"version", "more"}}) {
      CliRun run = CliRun.of(invalidArguments);
      assertEquals(2, run.exitCode(), run.err());
      assertEquals(1, run.errLines().size(), run.err());
      assertTrue(run.err().contains("--help"), run.err());
      assertEquals("", run.out());
    }
  }

  @Test
  void suggestsTheNearestCommand() {
    assertTrue(CliRun.of("versoin").err().contains("did you mean version"));
  }

  @Test
  void suggestsTheNodesNameOfATunnelOption() {
    assertTrue(CliRun.of("run", "--ca=ca.pem").err().contains("did you mean --masque-ca?"));
  }

  @Test
  void printsTheHelpWithoutACommand() {
    CliRun run = CliRun.of();
    assertEquals(2, run.exitCode());
    assertEquals(CliRun.of("--help").out(), run.err());
  }

  @Test
  void anUnexpectedExceptionIsWrittenToAFile() throws Exception {
    var err = new StringWriter();
    CommandLine command = VexorCommand.commandLine().setErr(new PrintWriter(err, true));
    int exitCode =
        new ExecutionErrors()
            .handleExecutionException(
                new IllegalStateException("ring full\nat index 7"),
                command,
                command.parseArgs("version"));
    assertEquals(1, exitCode);
    String line = err.toString().strip();
    assertEquals(1, line.lines().count(), line);
    Path stackTraceFile = Path.of(line.substring(line.lastIndexOf(" in ") + 4));
    try {
      assertTrue(Files.readString(stackTraceFile).contains("at index 7"));
    } finally {
      Files.delete(stackTraceFile);
    }
  }

  @Test
  void helpShowsValidExamplesFollowedByTheirOptions() {
    CommandLine program = VexorCommand.commandLine(Map.of());
    CommandTree.all(program.getCommandSpec()).forEach(each -> each.parser().collectErrors(true));
    for (CommandSpec command : CommandTree.all(program.getCommandSpec())) {
      String name = command.qualifiedName();
      String help = command.commandLine().getUsageMessage(Help.Ansi.OFF);
      List<String> sections =
          Stream.of(help.split("\n\n", -1)).filter(each -> !each.startsWith("Arguments:")).toList();
      assertTrue(sections.get(1).startsWith("Examples:\n  " + name), help);
      // A command with at most three options is exempt: it may have only --help, --version and
      // --config, and therefore no "Common options" section.
      assertTrue(
          command.options().size() <= 3 || sections.get(2).startsWith("Common options:\n  -"),
          help);
      for (String example : CommandTree.examples(command)) {
        var result = program.parseArgs(example.substring("vexor ".length()).split(" ", -1));
        for (; result != null; result = result.subcommand()) {
          // "Invalid value" errors are allowed, because the examples use placeholders and files
          // that do not exist.
          result
              .errors()
              .forEach(e -> assertTrue(e.toString().contains("Invalid value"), example + ": " + e));
        }
      }
    }
  }

  @Test
  void doctorAcceptsEveryOptionOfRun() {
    Map<String, CommandLine> commands = VexorCommand.commandLine().getSubcommands();
    Set<String> missing =
        new TreeSet<>(requireNonNull(commands.get("run")).getCommandSpec().optionsMap().keySet());
    missing.removeAll(
        requireNonNull(commands.get("doctor")).getCommandSpec().optionsMap().keySet());
    assertEquals(Set.of(), missing);

    CliRun doctor = CliRun.of("doctor", "--ledger", "x", "--retransmit", "--enable-masque");
    assertEquals("not checked: --ledger, --retransmit", doctor.errLines().getFirst());
    assertTrue(doctor.err().contains("no MASQUE proxy address"), doctor.err());
  }

  @Test
  void helpOmitsAliasesAndHiddenOptions() {
    String help = CliRun.of("help", "run").out();
    assertTrue(
        help.contains("--shred-version") && !help.contains("--expected-shred-version"), help);
    help = CliRun.of("help", "completion").out();
    assertTrue(help.contains("SHELL") && !help.contains("--man-pages"), help);
  }
}
