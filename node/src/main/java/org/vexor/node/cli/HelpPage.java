package org.vexor.node.cli;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// What `--help` shows: options by what they are about, where there are many, and no line that ends
/// within a word, as what one copies are words.
final class HelpPage extends Help {
  /// Fewer are found without titles.
  private static final int MANY = 16;

  /// Where descriptions begin.
  private static final int INDENT = 26;

  /// By the class that options stand in; in this order.
  private static final List<Map.Entry<String, String>> TITLES =
      List.of(
          Map.entry("ClusterOptions", "The cluster"),
          Map.entry("NodePortOptions", "Ports and addresses"),
          Map.entry("LandingOptions", "The cluster"),
          Map.entry("LeaderOptions", "Who leads"),
          Map.entry("GossipNodeOptions", "Gossip"),
          Map.entry("BackendOptions", "Packets"),
          Map.entry("ThreadOptions", "Packets"),
          Map.entry("UserOption", "Packets"),
          Map.entry("RepairOptions", "Repair"),
          Map.entry("RetransmitOptions", "For other nodes"),
          Map.entry("StreamOptions", "For other programs"),
          Map.entry("LedgerOptions", "Blocks on disk"),
          Map.entry("FrontOptions", "For wallets and SDKs"),
          Map.entry("MasqueOptions", "Through a MASQUE proxy"),
          Map.entry("ProxyAccessOptions", "The proxy"),
          Map.entry("EventsOption", "Monitoring"),
          Map.entry("StatusOptions", "Monitoring"),
          Map.entry("HttpOptions", "Monitoring"),
          Map.entry("MetricsOption", "Monitoring"),
          Map.entry("LogOptions", "Logging"),
          Map.entry("ReportOptions", "Monitoring"));

  private final CommandSpec command;
  private final int columns;

  HelpPage(CommandSpec command, ColorScheme colors) {
    super(command, colors);
    this.command = command;
    columns = command.usageMessage().width();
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
    return wrapped(words, headingLength, headingLength) + "\n";
  }

  @Override
  public String optionList() {
    List<OptionSpec> options = CommandTree.options(command);
    var groups = new LinkedHashMap<String, List<OptionSpec>>();
    groups.put("", new ArrayList<>());
    TITLES.forEach(each -> groups.put(each.getValue(), new ArrayList<>()));
    for (OptionSpec option : options) {
      String title = options.size() < MANY ? "" : title(option);
      groups.getOrDefault(title, new ArrayList<>()).add(option);
    }
    return groups.entrySet().stream()
        .filter(group -> !group.getValue().isEmpty())
        .map(group -> section(group.getKey(), group.getValue()))
        .collect(Collectors.joining("\n"));
  }

  private static String title(OptionSpec option) {
    if (option.userObject() instanceof Field field
        && !option.longestName().equals(OptionTable.FILE)) {
      Class<?> owner = field.getDeclaringClass();
      Class<?> outer = owner.getEnclosingClass();
      String name = (outer == null ? owner : outer).getSimpleName();
      return TITLES.stream()
          .filter(each -> each.getKey().equals(name))
          .map(Map.Entry::getValue)
          .findFirst()
          .orElse("");
    }
    return "";
  }

  private String section(String title, List<OptionSpec> options) {
    var text = new StringBuilder(title.isEmpty() ? "" : title + ":\n");
    for (OptionSpec option : options) {
      String plain = "  " + signature(option);
      text.append(colorScheme().optionText(plain));
      boolean fits = plain.length() < INDENT - 1;
      text.append(fits ? " ".repeat(INDENT - plain.length()) : "\n" + " ".repeat(INDENT));
      List<String> words =
          List.of(String.join(" ", option.description()).strip().split("\\s+", -1));
      text.append(wrapped(words, INDENT, INDENT)).append('\n');
    }
    return text.toString();
  }

  private static String signature(OptionSpec option) {
    String names = String.join(", ", option.names());
    return option.arity().max() == 0 ? names : names + "=" + option.paramLabel();
  }

  private String wrapped(List<String> words, int from, int indent) {
    var text = new StringBuilder();
    int column = from;
    for (String word : words) {
      if (!text.isEmpty()) {
        boolean fits = column + 1 + word.length() <= columns;
        text.append(fits ? " " : "\n" + " ".repeat(indent));
        column = fits ? column + 1 : indent;
      }
      text.append(word);
      column += word.length();
    }
    return text.toString();
  }
}
