package org.vexor.node.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.node.manual.CommandTree;
import picocli.CommandLine.Help.ColorScheme;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Formats the help of a command: [#brief] for `--help`, and [#full] for `vexor help`. Lines break
/// only at spaces, so that option names can be copied.
final class HelpPage {
  /// The maximum length of `--help` on a terminal of at least 80 columns.
  private static final int MAX_BRIEF_LINES = 40;

  // The columns at which the descriptions of options, commands and exit codes start.
  private static final int OPTION_COLUMN = 26;
  private static final int COMMAND_COLUMN = 15;
  private static final int EXIT_CODE_COLUMN = 8;

  private final CommandSpec command;
  private final ColorScheme colors;
  private final int terminalWidth;

  /// The options that the command's examples use.
  private final List<OptionSpec> commonOptions;

  /// The remaining options by topic title, without empty topics.
  private final Map<String, List<OptionSpec>> otherOptions;

  HelpPage(CommandSpec command, ColorScheme colors) {
    this.command = command;
    this.colors = colors;
    terminalWidth = command.usageMessage().width();
    commonOptions =
        CommandTree.examples(command).stream()
            .flatMap(example -> splitWords(example).stream())
            .map(command.optionsMap()::get)
            .filter(Objects::nonNull)
            .distinct()
            .toList();
    otherOptions = HelpTopics.of(command);
    otherOptions.values().forEach(options -> options.removeAll(commonOptions));
    otherOptions.values().removeIf(List::isEmpty);
  }

  /// Returns the full help if it is short enough. Otherwise only the common options are described,
  /// and the others are listed by name or, if that is still too long, by topic.
  String brief() {
    String page = full();
    if (page.lines().count() <= MAX_BRIEF_LINES) {
      return page;
    }
    var names = new TreeSet<String>();
    var topics = new LinkedHashSet<String>();
    otherOptions.forEach(
        (topic, options) -> {
          for (OptionSpec option : options) {
            if (!option.usageHelp() && !option.versionHelp()) {
              names.add(CommandTree.name(option));
              topics.add(topic);
            }
          }
        });
    page = abridged("Other options", names);
    return page.lines().count() <= MAX_BRIEF_LINES
        ? page
        : abridged("Topics of the other options", topics);
  }

  /// Returns the help with every visible option, the exit codes and the details.
  String full() {
    List<String> sections = leadingSections();
    otherOptions.forEach((title, options) -> sections.add(optionSection(title, options)));
    sections.add(
        section(
            "Exit codes",
            command.usageMessage().exitCodeList().entrySet().stream()
                .map(each -> entry(each.getKey(), EXIT_CODE_COLUMN, each.getValue()))));
    CommandTree.details(command).forEach(each -> sections.add(paragraph(each)));
    return join(sections);
  }

  private String abridged(String title, Collection<String> omitted) {
    List<String> sections = leadingSections();
    if (!omitted.isEmpty()) {
      List<String> items = List.of(String.join(",\n", omitted).split("\n", -1));
      sections.add(title + ":\n  " + wrap(items, 2, 2, "") + "\n");
    }
    sections.add(
        paragraph(
            isRoot()
                ? "Run 'vexor COMMAND --help' for an overview, and 'vexor help COMMAND' for more."
                : "Run '%s' for all options and details."
                    .formatted(command.qualifiedName().replaceFirst(" ", " help "))));
    return join(sections);
  }

  /// Returns the sections with which both forms of the help begin, in a mutable list.
  private List<String> leadingSections() {
    var sections = new ArrayList<String>();
    sections.add(synopsis() + paragraph(CommandTree.summary(command) + "."));
    sections.add(section("Examples", CommandTree.examples(command).stream().map(this::example)));
    sections.add(
        section(
            "Arguments",
            command.positionalParameters().stream()
                .map(each -> entry(each.paramLabel(), OPTION_COLUMN, each.description()))));
    sections.add(optionSection("Common options", commonOptions));
    if (isRoot()) {
      for (CommandGroup group : CommandGroup.ALL) {
        sections.add(
            section(
                group.title(),
                group.commands().stream()
                    .map(CommandGroup::declaration)
                    .map(each -> commandEntry(each.name(), each.description()))));
      }
    } else {
      sections.add(
          section(
              "Commands",
              command.subcommands().values().stream()
                  .map(each -> each.getCommandSpec())
                  .map(each -> commandEntry(each.name(), each.usageMessage().description()))));
    }
    return sections;
  }

  private boolean isRoot() {
    return command.parent() == null;
  }

  private String synopsis() {
    var words = new ArrayList<String>();
    words.add(command.qualifiedName());
    command.requiredArgs().stream()
        .filter(each -> each instanceof OptionSpec)
        .map(each -> signature((OptionSpec) each))
        .forEach(words::add);
    words.add("[OPTIONS]");
    for (PositionalParamSpec each : command.positionalParameters()) {
      String label = each.paramLabel() + (each.arity().max() > 1 ? "..." : "");
      words.add(each.required() ? label : "[" + label + "]");
    }
    if (isRoot() || !command.subcommands().isEmpty()) {
      words.add("COMMAND");
    }
    String heading = "Usage: ";
    return heading + wrap(words, heading.length(), heading.length(), "") + "\n";
  }

  private String example(String commandLine) {
    // Split only before `--`, so that an option stays on the same line as its value.
    return "  " + wrap(List.of(commandLine.split(" (?=--)", -1)), 2, 6, " \\") + "\n";
  }

  private String commandEntry(String name, String[] description) {
    return entry(name, COMMAND_COLUMN, description[0].replaceFirst("\\.$", ""));
  }

  private String optionSection(String title, List<OptionSpec> options) {
    return section(
        title,
        options.stream().map(each -> entry(signature(each), OPTION_COLUMN, each.description())));
  }

  /// Returns the entries under a title, or an empty string if there are none.
  private static String section(String title, Stream<String> entries) {
    String body = entries.collect(Collectors.joining());
    return body.isEmpty() ? "" : title + ":\n" + body;
  }

  private static String join(List<String> sections) {
    return sections.stream().filter(each -> !each.isEmpty()).collect(Collectors.joining("\n"));
  }

  /// Formats a term with its description, which starts at `column`: on the same line if `term` is
  /// short enough, or else on the next.
  private String entry(String term, int column, String... description) {
    String indentedTerm = "  " + term;
    boolean fits = indentedTerm.length() < column - 1;
    return colors.optionText(indentedTerm)
        + (fits ? " ".repeat(column - indentedTerm.length()) : "\n" + " ".repeat(column))
        + wrap(splitWords(String.join(" ", description)), column, column, "")
        + "\n";
  }

  private String paragraph(String text) {
    return wrap(splitWords(text), 0, 0, "") + "\n";
  }

  private static List<String> splitWords(String text) {
    return List.of(text.strip().split("\\s+", -1));
  }

  /// Returns an option's documented names, followed by `=LABEL` if it takes a value.
  private static String signature(OptionSpec option) {
    String names = CommandTree.names(option);
    return option.arity().max() == 0 ? names : names + "=" + option.paramLabel();
  }

  /// Joins `words` into lines that fit the terminal width, except that a word is never split. Each
  /// line but the last ends with `continuation`, and each line but the first is indented by
  /// `indent` columns.
  ///
  /// @param startColumn the column at which the caller places the first line
  private String wrap(List<String> words, int startColumn, int indent, String continuation) {
    var text = new StringBuilder();
    int column = startColumn;
    for (String word : words) {
      if (!text.isEmpty()) {
        boolean fits = column + 1 + word.length() + continuation.length() <= terminalWidth;
        text.append(fits ? " " : continuation + "\n" + " ".repeat(indent));
        column = fits ? column + 1 : indent;
      }
      text.append(word);
      column += word.length();
    }
    return text.toString();
  }
}
