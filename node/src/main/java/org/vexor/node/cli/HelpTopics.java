package org.vexor.node.cli;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Groups a command's options by topic, for the help and `docs/options.md`.
final class HelpTopics {
  /// The minimum number of visible options that a command must have for them to be grouped by
  /// topic.
  private static final int MIN_OPTIONS_FOR_TOPICS = 16;

  /// The title of the topic for options that belong to no other topic.
  private static final String DEFAULT_TOPIC = "Options";

  /// Pairs the simple name of a class that declares options with the title of their topic. The
  /// options of a nested class belong to the topic of its enclosing class. Topics are displayed
  /// after [#DEFAULT_TOPIC], in the order in which their titles first appear in this list.
  private static final List<Map.Entry<String, String>> TOPIC_BY_CLASS =
      List.of(
          Map.entry("ClusterOption", "Cluster"),
          Map.entry("ClusterOptions", "Cluster"),
          Map.entry("ClusterAccessOptions", "Cluster"),
          Map.entry("IdentityOption", "Cluster"),
          Map.entry("LinkOptions", "Cluster"),
          Map.entry("NodePortOptions", "Ports and addresses"),
          Map.entry("RpcOptions", "Cluster"),
          Map.entry("LandingOptions", "Cluster"),
          Map.entry("LeaderOptions", "Leader schedule"),
          Map.entry("GossipNodeOptions", "Cluster"),
          Map.entry("CheckOptions", "Verification and finality"),
          Map.entry("FinalityOptions", "Verification and finality"),
          Map.entry("SourceOptions", "Shred sources"),
          Map.entry("TvuAllowOptions", "Shred sources"),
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

  /// The topics that are displayed last, with their options: those that few users need, and those
  /// that duplicate another option. They take precedence over [#TOPIC_BY_CLASS].
  private static final List<Map.Entry<String, Set<String>>> LAST_TOPICS =
      List.of(
          Map.entry(
              "Advanced",
              Set.of(
                  "--epoch-start",
                  "--grpc-max-request",
                  "--leader",
                  "--rank-map",
                  "--rank-map-first-slot",
                  "--receive-threads",
                  "--stream-max-accounts",
                  "--stream-max-filters",
                  "--stream-max-subscribers",
                  "--verify-threads")),
          Map.entry(
              "Alternative forms",
              Set.of(
                  "--bind-address",
                  "--enable-masque",
                  "--gossip-port",
                  "--masque-proxy-host",
                  "--masque-proxy-port")));

  private HelpTopics() {}

  /// Returns a command's visible options, keyed by topic title in display order. The map and its
  /// lists are mutable.
  static Map<String, List<OptionSpec>> of(CommandSpec command) {
    List<OptionSpec> options = CommandTree.options(command);
    var topics = new LinkedHashMap<String, List<OptionSpec>>();
    topics.put(DEFAULT_TOPIC, new ArrayList<>());
    TOPIC_BY_CLASS.forEach(each -> topics.put(each.getValue(), new ArrayList<>()));
    LAST_TOPICS.forEach(each -> topics.put(each.getKey(), new ArrayList<>()));
    for (OptionSpec option : options) {
      topics
          .computeIfAbsent(
              options.size() < MIN_OPTIONS_FOR_TOPICS ? DEFAULT_TOPIC : title(option),
              _ -> new ArrayList<>())
          .add(option);
    }
    topics.values().removeIf(List::isEmpty);
    return topics;
  }

  /// Returns the title of an option's topic. It is [#DEFAULT_TOPIC] for `--config`, and for an
  /// option that no class in [#TOPIC_BY_CLASS] declares.
  private static String title(OptionSpec option) {
    for (Map.Entry<String, Set<String>> topic : LAST_TOPICS) {
      if (topic.getValue().contains(CommandTree.name(option))) {
        return topic.getKey();
      }
    }
    if (OptionTable.masqueKey(option).isPresent()) {
      return "MASQUE proxy";
    }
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
}
