package org.vexor.node.cli;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// The layout of `--help`: synopsis, summary, examples, arguments, the options that the examples
/// use, the other options by topic, subcommands, exit codes and details. Lines break only at
/// spaces, so that option names can be copied.
final class HelpPage extends Help {
  /// The minimum number of visible options that a command must have for them to be grouped by
  /// topic.
  private static final int MIN_OPTIONS_FOR_TOPICS = 16;

  /// The column at which option descriptions start.
  private static final int DESCRIPTION_COLUMN = 26;

  /// The title of the topic for options that belong to no other topic.
  private static final String DEFAULT_TOPIC = "Options";

  /// Pairs the simple name of a class that declares options with the title of their topic. The
  /// options of a nested class belong to the topic of its enclosing class. Topics are displayed
  /// after [#DEFAULT_TOPIC], in the order in which their titles first appear in this list.
  private static final List<Map.Entry<String, String>> TOPIC_BY_CLASS =
      List.of(
          Map.entry("ClusterOptions", "Cluster"),
          Map.entry("ClusterAccessOptions", "Cluster"),
          Map.entry("IdentityOption", "Cluster"),
          Map.entry("LinkOptions", "Cluster"),
          Map.entry("NodePortOptions", "Ports and addresses"),
          Map.entry("LandingOptions", "Cluster"),
          Map.entry("LeaderOptions", "Leader schedule"),
          Map.entry("GossipNodeOptions", "Cluster"),
          Map.entry("CheckOptions", "Verification and finality"),
          Map.entry("FinalityOptions", "Verification and finality"),
          Map.entry("SourceOptions", "Shred sources"),
          Map.entry("SenderOptions", "Shred sources"),
          Map.entry("BackendOptions", "Packet I/O"),
          Map.entry("ThreadOptions", "Packet I/O"),
          Map.entry("UserOption", "Packet I/O"),
          Map.entry("RepairOptions", "Repair"),
          Map.entry("RetransmitOptions", "Retransmit"),
          Map.entry("StreamOptions", "Streaming"),
          Map.entry("LookupTableOptions", "Streaming"),
          Map.entry("LedgerOptions", "Ledger"),
          Map.entry("RpcProxyOptions", "RPC proxy"),
          Map.entry("LeaderListOptions", "Leader lists"),
          Map.entry("MasqueOptions", "MASQUE proxy"),
          Map.entry("ProxyAccessOptions", "MASQUE proxy"),
          Map.entry("EventsOption", "Monitoring"),
          Map.entry("StatusOptions", "Monitoring"),
          Map.entry("HttpOptions", "Monitoring"),
          Map.entry("MetricsOption", "Monitoring"),
          Map.entry("LogOptions", "Logging"),
          Map.entry("ReportOptions", "Monitoring"));

  private final CommandSpec command;
  private final int terminalWidth;

  HelpPage(CommandSpec command, ColorScheme colors) {
    super(command, colors);
    this.command = command;
    terminalWidth = command.usageMessage().width();
  }

  @Override
  public String synopsis(int headingLength) {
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
    if (!command.subcommands().isEmpty()) {
      words.add("COMMAND");
    }
    return wrap(words, headingLength, headingLength, "") + "\n";
  }

  @Override
  public String description(Object... ignoredParams) {
    var text = new StringBuilder(paragraph(CommandTree.summary(command) + "."));
    text.append("\nExamples:\n");
    for (String example : CommandTree.examples(command)) {
      // Split only before `--`, so that an option stays on the same line as its value. An example
      // starts at column 2, and its continuation lines are indented by 6 columns.
      List<String> parts = List.of(example.split(" (?=--)", -1));
      text.append("  ").append(wrap(parts, 2, 6, " \\")).append('\n');
    }
    return text.append('\n').toString();
  }

  @Override
  public String parameterList() {
    return command.positionalParameters().isEmpty()
        ? ""
        : command.positionalParameters().stream()
            .map(each -> formatEntry(each.paramLabel(), each.description()))
            .collect(Collectors.joining("", "Arguments:\n", "\n"));
  }

  @Override
  public String optionList() {
    List<OptionSpec> exampleOptions =
        CommandTree.examples(command).stream()
            .flatMap(example -> splitWords(example).stream())
            .map(command.optionsMap()::get)
            .filter(Objects::nonNull)
            .distinct()
            .toList();
    var sections = new LinkedHashMap<String, List<OptionSpec>>();
    sections.put("Common options", exampleOptions);
    byTopic(command)
        .forEach(
            (title, options) ->
                sections.put(
                    title,
                    options.stream().filter(each -> !exampleOptions.contains(each)).toList()));
    return sections.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(each -> section(each.getKey(), each.getValue()))
        .collect(Collectors.joining("\n"));
  }

  @Override
  public String commandListHeading(Object... ignoredParams) {
    return command.subcommands().isEmpty() ? "" : "\nCommands:\n";
  }

  @Override
  public String exitCodeListHeading(Object... ignoredParams) {
    return command.usageMessage().exitCodeList().isEmpty() ? "" : "\nExit codes:\n";
  }

  @Override
  public String footer(Object... ignoredParams) {
    return CommandTree.details(command).stream()
        .map(each -> "\n" + paragraph(each))
        .collect(Collectors.joining());
  }

  /// Returns a command's visible options, keyed by topic title in display order. A topic's list may
  /// be empty.
  static Map<String, List<OptionSpec>> byTopic(CommandSpec command) {
    List<OptionSpec> options = CommandTree.options(command);
    var topics = new LinkedHashMap<String, List<OptionSpec>>();
    topics.put(DEFAULT_TOPIC, new ArrayList<>());
    TOPIC_BY_CLASS.forEach(each -> topics.put(each.getValue(), new ArrayList<>()));
    for (OptionSpec option : options) {
      topics
          .computeIfAbsent(
              options.size() < MIN_OPTIONS_FOR_TOPICS ? DEFAULT_TOPIC : topicTitle(option),
              _ -> new ArrayList<>())
          .add(option);
    }
    return topics;
  }

  /// Returns the title of an option's topic. It is [#DEFAULT_TOPIC] for `--config`, and for an
  /// option that no class in [#TOPIC_BY_CLASS] declares.
  private static String topicTitle(OptionSpec option) {
    if (option.userObject() instanceof Field field
        && !option.longestName().equals(OptionTable.CONFIG_OPTION)) {
      Class<?> declaringClass = field.getDeclaringClass();
      Class<?> enclosingClass = declaringClass.getEnclosingClass();
      String name = (enclosingClass == null ? declaringClass : enclosingClass).getSimpleName();
      return TOPIC_BY_CLASS.stream()
          .filter(each -> each.getKey().equals(name))
          .map(Map.Entry::getValue)
          .findFirst()
          .orElse(DEFAULT_TOPIC);
    }
    return DEFAULT_TOPIC;
  }

  private String section(String title, List<OptionSpec> options) {
    return options.stream()
        .map(each -> formatEntry(signature(each), each.description()))
        .collect(Collectors.joining("", title + ":\n", ""));
  }

  /// Formats an option or parameter with its description. The description starts on the next line
  /// if `term` is too long.
  private String formatEntry(String term, String... description) {
    String indentedTerm = "  " + term;
    boolean fits = indentedTerm.length() < DESCRIPTION_COLUMN - 1;
    return colorScheme().optionText(indentedTerm)
        + (fits
            ? " ".repeat(DESCRIPTION_COLUMN - indentedTerm.length())
            : "\n" + " ".repeat(DESCRIPTION_COLUMN))
        + wrap(
            splitWords(String.join(" ", description)), DESCRIPTION_COLUMN, DESCRIPTION_COLUMN, "")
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
