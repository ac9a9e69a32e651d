package org.vexor.serve.aggregate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.vexor.base.DurableFile;
import org.vexor.base.Metrics;
import org.vexor.base.text.TextLine;
import org.vexor.base.text.UserFile;
import org.vexor.runtime.io.TextFile;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.Row;

/// The nodes that an aggregator knows, including those that have stopped reporting. Thread-safe,
/// but [#tick] and [#save] each have one caller.
public final class NodeRegistry implements ComponentSource {
  public static final int MAX_NODES = 1_000;
  static final Pattern NAME_PATTERN = Pattern.compile("(?! )[\\w .:@-]{1,64}(?<! )");
  private static final String NAME_RULE =
      "a node name has 1 to 64 ASCII letters, digits, inner spaces and . : @ _ -";

  /// A node that sends no report for this long is disconnected. Nodes report at least every 5 s, so
  /// one missed report is tolerated.
  private static final long IDLE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(12);

  /// The known nodes, sorted by name. [Aggregator] reads this map directly, and removes the
  /// disconnected nodes when it is full.
  final Map<String, NodeView> nodes = new ConcurrentSkipListMap<>();

  private final Optional<Path> file;
  private final NodeLog log;
  private final LongSupplier clockNs;
  private final Set<String> connectedNames = new HashSet<>();
  private List<String> savedNames = List.of();
  private volatile String saveError = "";

  /// Creates a registry, and loads the node names from `file` if it exists.
  ///
  /// @param file the file that keeps the node names across restarts, one per line; empty to keep
  ///   them only in memory
  /// @throws ConfigException if the file cannot be read or is invalid
  public NodeRegistry(Optional<Path> file, NodeLog log, LongSupplier clockNs)
      throws ConfigException {
    this.file = file;
    this.log = log.named("nodes");
    this.clockNs = clockNs;
    if (file.isPresent() && !Files.notExists(file.get())) {
      savedNames = load(file.get());
      savedNames.forEach(this::register);
    }
  }

  /// Returns `name` if it is a valid node name.
  ///
  /// @throws IllegalArgumentException if the name is invalid
  public static String requireValidName(String name) {
    if (!NAME_PATTERN.matcher(name).matches()) {
      throw new IllegalArgumentException(NAME_RULE);
    }
    return name;
  }

  private static List<String> load(Path file) throws ConfigException {
    List<TextLine> lines = TextLine.of(String.join("\n", TextFile.lines(file))).toList();
    if (lines.size() > MAX_NODES) {
      throw new ConfigException(
          file + ": expected up to " + MAX_NODES + " node names, one on each line");
    }
    for (TextLine line : lines) {
      if (!NAME_PATTERN.matcher(line.text()).matches()) {
        throw new ConfigException(file + ", " + line + ": " + NAME_RULE);
      }
    }
    return lines.stream().map(TextLine::text).toList();
  }

  /// Returns the node with this name, and adds it if it is new.
  NodeView register(String name) {
    return nodes.computeIfAbsent(name, _ -> new NodeView(name, clockNs));
  }

  /// Disconnects idle nodes, and logs which nodes have connected or stopped reporting. Call it once
  /// a second.
  public void tick() {
    for (NodeView node : nodes.values()) {
      node.disconnectIfIdle(IDLE_TIMEOUT_NS);
      if (node.isLive() && connectedNames.add(node.name())) {
        log.info("node " + node.name() + " connected");
      } else if (!node.isLive() && connectedNames.remove(node.name())) {
        log.warn("node " + node.name() + " stopped reporting");
      }
    }
    connectedNames.retainAll(nodes.keySet());
  }

  /// Saves the node names if they have changed. It waits for the disk.
  public void save() {
    List<String> names = List.copyOf(nodes.keySet());
    if (file.isPresent() && !names.equals(savedNames)) {
      save(file.get(), names);
    }
  }

  private void save(Path path, List<String> names) {
    try {
      String lines = names.stream().map(name -> name + "\n").collect(Collectors.joining());
      DurableFile.replace(path, lines.getBytes(StandardCharsets.UTF_8));
      savedNames = names;
      saveError = "";
    } catch (IOException e) {
      saveError = "cannot write " + path + ": " + UserFile.reason(e);
    }
  }

  @Override
  public List<ComponentStatus> status() {
    List<String> downNames =
        nodes.values().stream().filter(node -> !node.isLive()).map(NodeView::name).toList();
    String reason = saveError;
    String action = reason.isEmpty() ? "" : "check the directory of --state";
    if (nodes.isEmpty()) {
      reason = "no node has reported yet";
      action = "start nodes with --report-to URL";
    } else if (!downNames.isEmpty() && reason.isEmpty()) {
      reason = "not reporting: " + String.join(", ", downNames);
      action = "check these nodes and their connection to the aggregator";
    }
    var metrics = new Metrics();
    metrics.gauge("known", "Nodes that the aggregator expects", nodes.size());
    metrics.gauge("down", "Nodes that are not reporting", downNames.size());
    return Row.named("nodes")
        .reason(reason)
        .measured("%d known, %d down".formatted(nodes.size(), downNames.size()), metrics)
        .state(reason.isEmpty() ? State.READY : State.DEGRADED, action)
        .toList();
  }
}
