package org.vexor.node.manual;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Generates the man page of a command, in roff with the man(7) macros.
public final class ManPage {
  private final CommandSpec command;
  private final String version;
  private final StringBuilder text = new StringBuilder();

  private ManPage(CommandSpec command, String version) {
    this.command = command;
    this.version = version;
  }

  /// Returns the file name of a command's man page, such as `vexor-tpu-serve.1`.
  public static String fileName(CommandSpec command) {
    return name(command) + ".1";
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName("-");
  }

  /// Returns the roff source of a command's man page.
  public static String of(CommandSpec command, String version) {
    return new ManPage(command, version).render();
  }

  private String render() {
    String name = name(command);
    text.append(
        ".TH \"%s\" 1 \"\" \"vexor %s\" \"Vexor\"\n"
            .formatted(name.toUpperCase(Locale.ROOT), version));
    appendSection("NAME", name + " - " + CommandTree.summary(command));
    List<CommandSpec> subcommands = CommandTree.subcommands(command);
    String positionalLabels =
        command.positionalParameters().stream()
            .map(PositionalParamSpec::paramLabel)
            .map(label -> " " + label)
            .collect(Collectors.joining());
    appendSection(
        "SYNOPSIS",
        command.qualifiedName()
            + " [OPTIONS]"
            + positionalLabels
            + (subcommands.isEmpty() ? "" : " COMMAND"));
    appendSection("DESCRIPTION", command.usageMessage().description());
    appendListSection(
        "ARGUMENTS",
        command.positionalParameters().stream()
            .map(each -> new Entry(each.paramLabel(), joinParagraphs(each.description())))
            .toList());
    appendListSection(
        "OPTIONS",
        CommandTree.options(command).stream()
            .map(option -> new Entry(signature(option), joinParagraphs(option.description())))
            .toList());
    appendListSection(
        "COMMANDS",
        subcommands.stream()
            .map(each -> new Entry(each.name(), CommandTree.summary(each)))
            .toList());
    var exitStatuses = new LinkedHashMap<>(command.root().usageMessage().exitCodeList());
    command
        .usageMessage()
        .exitCodeList()
        .forEach(
            (code, meaning) ->
                exitStatuses.merge(
                    code,
                    meaning,
                    (rootMeaning, commandMeaning) ->
                        rootMeaning.equals(commandMeaning)
                            ? commandMeaning
                            : rootMeaning + ". " + commandMeaning));
    appendListSection(
        "EXIT STATUS",
        exitStatuses.entrySet().stream()
            .map(each -> new Entry(each.getKey(), each.getValue()))
            .toList());
    appendSection("SEE ALSO", seeAlso(subcommands));
    return text.toString();
  }

  private String seeAlso(List<CommandSpec> subcommands) {
    var pages = new ArrayList<String>();
    if (command.parent() != null) {
      pages.add(name(command.parent()) + "(1)");
    }
    subcommands.forEach(each -> pages.add(name(each) + "(1)"));
    return String.join(", ", pages);
  }

  private static String joinParagraphs(String... paragraphs) {
    return String.join(" ", paragraphs);
  }

  /// An item of a list section, such as an option and its help text.
  private record Entry(String term, String description) {}

  /// Returns an option's names and the label of its value, such as `--log FILE`.
  static String signature(OptionSpec option) {
    String names = CommandTree.names(option);
    return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
  }

  /// Appends a heading (`.SH`) and the paragraphs (`.PP`), unless all paragraphs are blank.
  private void appendSection(String title, String... paragraphs) {
    List<String> nonBlank = Arrays.stream(paragraphs).filter(each -> !each.isBlank()).toList();
    if (!nonBlank.isEmpty()) {
      text.append(".SH ").append(title).append('\n');
      nonBlank.forEach(each -> text.append(escaped(each)).append("\n.PP\n"));
    }
  }

  /// Appends a heading (`.SH`) and a tagged paragraph (`.TP`) with a bold term for each entry,
  /// unless there are no entries.
  private void appendListSection(String title, List<Entry> entries) {
    if (!entries.isEmpty()) {
      text.append(".SH ").append(title).append('\n');
      for (Entry entry : entries) {
        text.append(".TP\n\\fB").append(escaped(entry.term)).append("\\fR\n");
        text.append(escaped(entry.description)).append('\n');
      }
    }
  }

  /// Escapes roff syntax, and keeps hyphens and apostrophes as ASCII so that commands can be
  /// copied.
  private static String escaped(String plainText) {
    String roff = plainText.strip().replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
    return roff.startsWith(".") ? "\\&" + roff : roff;
  }
}
