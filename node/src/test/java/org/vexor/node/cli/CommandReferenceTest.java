package org.vexor.node.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.node.GeneratedPage;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.ConfigTemplate;
import org.vexor.node.settings.VexorToml;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Checks that the tables in `docs/commands.md` and `docs/options.md` match their sources: the
/// picocli annotations for commands, exit codes and options, and [ConfigKey] for configuration
/// keys.
final class CommandReferenceTest {
  private static final Pattern DEFAULT_VALUE_PATTERN = Pattern.compile(" \\(default:? ([^)]*)\\)");

  /// The options that nearly every command has, and that the tables omit.
  private static final Set<String> COMMON_OPTIONS = Set.of("--help", "--version", "--config");

  private final CommandSpec root = VexorCommand.commandLine().getCommandSpec();

  /// The commands that have no subcommands, with `run` first.
  private final List<CommandSpec> commands =
      CommandTree.all(root).stream()
          .filter(each -> each.subcommands().isEmpty())
          .sorted(Comparator.comparing(each -> !each.name().equals("run")))
          .toList();

  /// Collects the expected Markdown; its `verify` method compares that with a page in `docs`.
  private final GeneratedPage page = new GeneratedPage();

  /// Maps each option's table row to the first command under which it is listed.
  private final Map<List<String>, CommandSpec> listedUnder = new HashMap<>();

  @Test
  void commandsAndExitCodes() throws IOException {
    page.table(
        List.of("Command", "Purpose"),
        commands.stream()
            .map(each -> List.of(link("options.md", each), CommandTree.summary(each)))
            .toList());
    var rows = new ArrayList<List<String>>();
    for (CommandSpec command : CommandTree.all(root)) {
      String name = command.parent() == null ? "all" : code(command.qualifiedName());
      command
          .usageMessage()
          .exitCodeList()
          .forEach((exitCode, meaning) -> rows.add(List.of(name, exitCode, markdown(meaning))));
    }
    page.paragraph("## Exit codes");
    page.table(List.of("Command", "Code", "Meaning"), rows);
    page.verify("commands.md", getClass());
  }

  @Test
  void options() throws IOException {
    commands.forEach(this::appendCommand);
    List.of(VexorToml.MASQUE, VexorToml.PROXY, VexorToml.LIMITS)
        .forEach(
            table -> {
              page.paragraph("## Keys of `[" + table + "]`");
              page.table(
                  List.of("Key", "Description", "Default"),
                  ConfigTemplate.fileKeys(table).stream()
                      .map(CommandReferenceTest::keyRow)
                      .toList());
            });
    page.verify("options.md", getClass());
  }

  private void appendCommand(CommandSpec command) {
    page.paragraph("## " + command.qualifiedName());
    page.table(
        List.of("Argument", "Description"),
        command.positionalParameters().stream()
            .map(each -> List.of(code(each.paramLabel()), markdown(each.description()[0])))
            .toList());
    var alreadyListed = new LinkedHashMap<CommandSpec, List<String>>();
    var newOptions = new ArrayList<OptionSpec>();
    for (OptionSpec option : CommandTree.options(command)) {
      if (COMMON_OPTIONS.contains(option.longestName())) {
        continue;
      }
      CommandSpec firstCommand = listedUnder.putIfAbsent(row(option), command);
      if (firstCommand == null) {
        newOptions.add(option);
      } else {
        alreadyListed
            .computeIfAbsent(firstCommand, _ -> new ArrayList<>())
            .add(code(CommandTree.name(option)));
      }
    }
    if (command.name().equals("run")) {
      HelpTopics.of(command)
          .forEach(
              (topic, options) -> {
                if (options.stream().anyMatch(newOptions::contains)) {
                  page.paragraph("### " + topic);
                  appendOptionTable(options.stream().filter(newOptions::contains).toList());
                }
              });
    } else {
      appendOptionTable(newOptions);
    }
    alreadyListed.forEach(
        (firstCommand, names) ->
            page.paragraph(
                "As for " + link("", firstCommand) + ": " + String.join(", ", names) + "."));
  }

  /// Appends the table of `options`. If a description has more than one paragraph, the further
  /// paragraphs are appended after the table.
  private void appendOptionTable(List<OptionSpec> options) {
    page.table(
        List.of("Option", "Description", "Default"),
        options.stream().map(CommandReferenceTest::row).toList());
    for (OptionSpec option : options) {
      Stream.of(option.description())
          .skip(1)
          .forEach(
              paragraph ->
                  page.paragraph(
                      code(CommandTree.name(option)) + ": " + markdown(paragraph) + "."));
    }
  }

  private static List<String> row(OptionSpec option) {
    String names = CommandTree.names(option);
    return row(
        option.arity().max() == 0 ? names : names + " " + option.paramLabel(),
        option.description()[0],
        option.required() && option.group() == null ? "required" : "");
  }

  /// Returns a table row. A "(default ...)" note is moved from the description to the last column,
  /// which holds `fallbackDefault` if there is no such note.
  private static List<String> row(String name, String description, String fallbackDefault) {
    Matcher defaultMatcher = DEFAULT_VALUE_PATTERN.matcher(description);
    String value = defaultMatcher.find() ? markdown(defaultMatcher.group(1)) : fallbackDefault;
    return List.of(code(name), markdown(defaultMatcher.replaceFirst("")), value);
  }

  /// Returns the table row of a configuration key. A sample value with upper-case letters is a
  /// placeholder, and is not shown as the default.
  private static List<String> keyRow(ConfigTemplate.Entry key) {
    return row(
        key.name(), key.description(), key.sample().matches(".*[A-Z].*") ? "" : code(key.sample()));
  }

  private static String link(String file, CommandSpec command) {
    return "[%s](%s#%s)".formatted(code(command.qualifiedName()), file, command.qualifiedName("-"));
  }

  /// Formats the long option names in `text` as Markdown code. To leave quoted command lines
  /// unchanged, it skips a name that is followed anywhere by a single quote, unless the first such
  /// quote is the apostrophe of `'s`.
  private static String markdown(String text) {
    return text.replaceAll("(?<=^| )--[a-z-]+(?![^']*'(?!s))", "`$0`");
  }

  private static String code(String text) {
    return "`" + text + "`";
  }
}
