package org.vexor.node;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.vexor.base.Metrics;
import org.vexor.serve.metrics.Metric;

/// Finds the [Metrics] declarations in the source code. Unlike a scrape, this also finds the
/// metrics that appear only with an option or after an error.
final class DeclaredMetrics extends TreeScanner<Void, String> {
  /// The classes that declare the metrics of a component, or of the command `proxy` or `tunnel`. A
  /// class is not listed if it alone declares its row's metrics, and calls `Row.named` with a
  /// literal.
  private static final Map<String, List<String>> CLASSES =
      Map.ofEntries(
          entry("proxy", List.of("ProxyStatistics")),
          entry("tunnel", List.of("ListenerCounters", "IpMode")),
          entry("BACKEND", List.of("BackendRows")),
          entry("aggregator", List.of("Uplink")),
          entry("masque", List.of("MasqueNode", "DropHealth")),
          entry("masque_client", List.of("ClientRow", "DropHealth")),
          entry("output", List.of("LineOutput")),
          entry("source", List.of("Sources")),
          entry(
              "streams",
              List.of("Outputs", "Usage", "AccessControl", "StreamingCalls", "GeyserService")),
          entry("token", List.of("Usage")),
          entry("tvu", List.of("TvuRow")));

  private static final Pattern DECLARING_METHOD =
      Pattern.compile("\\.(counter|gauge)(IfPositive)?$");
  private static final Pattern VARIABLE = Pattern.compile("\\b[a-z]\\w*+(?!\\()");

  private final Map<String, List<Metric>> byClass = new TreeMap<>();

  private final Map<String, String> componentByClass = new TreeMap<>();

  private DeclaredMetrics() {}

  /// Returns the metrics of each component. An upper-case word in a name is a placeholder.
  static SortedMap<String, List<Metric>> byComponent() throws IOException {
    var scanner = new DeclaredMetrics();
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var sources = files.getJavaFileObjectsFromPaths(declaringSources());
      scanner.scan(
          ((JavacTask) compiler.getTask(null, files, null, null, null, sources)).parse(), "");
    }
    var components = new TreeMap<String, List<Metric>>();
    scanner.byClass.forEach(
        (name, metrics) -> {
          if (CLASSES.values().stream().noneMatch(classes -> classes.contains(name))) {
            String component = scanner.componentByClass.get(name);
            assertTrue(
                component != null
                    && !CLASSES.containsKey(component)
                    && components.put(component, metrics) == null,
                name + " declares metrics: add it to its component in DeclaredMetrics.CLASSES");
          }
        });
    CLASSES.forEach(
        (component, classes) -> {
          assertTrue(
              scanner.byClass.keySet().containsAll(classes),
              "a class without metrics in " + classes);
          components.put(
              component, classes.stream().map(scanner.byClass::get).flatMap(List::stream).toList());
        });
    return components;
  }

  private static List<Path> declaringSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(Path.of(".."))) {
      for (Path root :
          modules.map(each -> each.resolve("src/main/java")).filter(Files::exists).toList()) {
        try (Stream<Path> files = Files.walk(root)) {
          for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
            String source = Files.readString(file);
            // The exporters write to an Exposition, which has methods of the same names.
            if ((source.contains(Metrics.class.getName())
                    || source.contains(" metrics.counter(")
                    || source.contains(" metrics.gauge("))
                && !source.contains("Exposition out")) {
              sources.add(file);
            }
          }
        }
      }
    }
    return sources;
  }

  @Override
  public Void visitClass(ClassTree type, String outerClass) {
    return super.visitClass(type, type.getSimpleName().toString());
  }

  @Override
  public Void visitMethodInvocation(MethodInvocationTree call, String className) {
    Matcher method = DECLARING_METHOD.matcher(call.getMethodSelect().toString());
    List<? extends ExpressionTree> arguments = call.getArguments();
    if (call.getMethodSelect().toString().equals("Row.named")
        && arguments.getFirst() instanceof LiteralTree row) {
      componentByClass.put(
          className, row.getValue().toString().toLowerCase(Locale.ROOT).replaceAll("[ -]", "_"));
    }
    // A source's metric with an alias is exported only under that name.
    boolean isAliasOnly = className.equals("Sources") && arguments.size() > 3;
    if (method.find() && arguments.size() >= 3 && !isAliasOnly) {
      var type = Metrics.Type.valueOf(method.group(1).toUpperCase(Locale.ROOT));
      byClass
          .computeIfAbsent(className, _ -> new ArrayList<>())
          .add(new Metric(text(arguments.get(0)), type, text(arguments.get(1))));
    }
    return super.visitMethodInvocation(call, className);
  }

  /// Evaluates a string concatenation. A part that is not a literal becomes the name of its first
  /// variable, in upper case.
  private static String text(ExpressionTree expression) {
    return switch (expression) {
      case LiteralTree literal -> literal.getValue().toString();
      case BinaryTree parts -> text(parts.getLeftOperand()) + text(parts.getRightOperand());
      default ->
          VARIABLE
              .matcher(expression.toString())
              .results()
              .findFirst()
              .orElseThrow()
              .group()
              .toUpperCase(Locale.ROOT);
    };
  }
}
