package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.node.manual.CommandTree;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Checks that the program accepts the command lines in the README and the manual.
final class DocumentedCommandsTest {
  /// The root of the repository; tests run in the module's directory.
  private static final Path ROOT = Path.of("..");

  private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?\n(.*?)```");

  /// Matches a `vexor` command line after an optional prompt or `sudo`. Group 1 holds the
  /// arguments, up to the end of the line or to the two spaces that precede a trailing comment.
  private static final Pattern COMMAND_LINE =
      Pattern.compile("(?m)^(?:\\$ )?(?:sudo (?:-u \\w+ )?)?(?:\\./)?vexor +(\\S+(?: \\S+)*)");

  private static final Pattern INLINE_COMMAND = Pattern.compile("`(?:\\./)?vexor ([^`]+)`");
  private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--?[a-z][a-z0-9-]*");

  /// The arguments of a documented command line, and the name of the page on which it appears.
  private record Example(String page, List<String> words) {
    static Example of(Path page, MatchResult match) {
      return new Example(page.getFileName().toString(), List.of(match.group(1).split("\\s+", -1)));
    }
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.list(ROOT.resolve("docs"))) {
      return Stream.concat(
              Stream.of(ROOT.resolve("README.md")),
              docs.filter(page -> page.toString().endsWith(".md")).sorted())
          .toList();
    }
  }

  private static List<Example> examples() throws IOException {
    var examples = new ArrayList<Example>();
    for (Path page : pages()) {
      CODE_BLOCK
          .matcher(Files.readString(page))
          .results()
          .flatMap(block -> COMMAND_LINE.matcher(block.group(1)).results())
          .map(line -> Example.of(page, line))
          // The code block in architecture.md is a diagram, not a command line.
          .filter(line -> !line.page().equals("architecture.md"))
          .forEach(examples::add);
    }
    return examples;
  }

  /// Checks only the syntax. Option values are not checked, since many are placeholders.
  @Test
  void everyCommandLineInACodeBlockParses() throws IOException {
    List<Example> lines = examples();
    assertTrue(lines.size() > 10, lines.toString());
    for (Example line : lines) {
      CommandLine program = VexorCommand.commandLine();
      CommandTree.all(program.getCommandSpec()).forEach(each -> each.parser().collectErrors(true));
      var result = program.parseArgs(line.words().toArray(String[]::new));
      while (result.hasSubcommand()) {
        assertEquals(List.of(), syntaxErrors(result.errors()), line.toString());
        result = result.subcommand();
      }
      assertEquals(List.of(), syntaxErrors(result.errors()), line.toString());
    }
  }

  private static List<Exception> syntaxErrors(List<Exception> errors) {
    return errors.stream()
        .filter(
            each ->
                each instanceof UnmatchedArgumentException
                    || each instanceof MissingParameterException)
        .toList();
  }

  @Test
  void everyInlineOptionBelongsToItsCommand() throws IOException {
    var unknownOptions = new ArrayList<String>();
    for (Path page : pages()) {
      for (MatchResult match : INLINE_COMMAND.matcher(Files.readString(page)).results().toList()) {
        CommandLine command = VexorCommand.commandLine();
        for (String word : match.group(1).split("\\s+", -1)) {
          command = command.getSubcommands().getOrDefault(word, command);
        }
        for (MatchResult option : OPTION.matcher(match.group(1)).results().toList()) {
          if (command.getCommandSpec().findOption(option.group()) == null) {
            unknownOptions.add(page.getFileName() + ": " + match.group() + ": " + option.group());
          }
        }
      }
    }
    assertEquals(List.of(), unknownOptions);
  }

  @Test
  void theConfigExamplesRun(@TempDir Path directory) throws Exception {
    List<Example> configExamples =
        examples().stream()
            .filter(line -> line.page().equals("configuration.md"))
            .filter(line -> line.words().getFirst().equals("config"))
            .toList();
    assertTrue(configExamples.size() > 2, configExamples.toString());
    for (Example line : configExamples) {
      List<String> changeDirectoryWrapper = List.of("env", "-C", directory.toString());
      try (var run =
          VexorProcess.startWithWrapper(
              changeDirectoryWrapper, line.words().toArray(String[]::new))) {
        assertEquals(0, run.awaitExit(), () -> line + ": " + run.err());
      }
    }
  }
}
