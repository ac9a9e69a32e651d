package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.base.MemoryBudget;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.VexorCommand;
import org.vexor.node.manual.CommandTree;
import org.vexor.serve.http.Refusals;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Checks that docs/limits.md has a table row for every option that opens a listening port or
/// socket, every maximum size of an input file ([UserFile]) and every limit of the HTTP server
/// ([Refusals.Limit]).
final class LimitsPageTest {
  /// Options that look like listeners, but whose port is on another host.
  private static final Set<String> REMOTE_PORT_OPTIONS =
      Set.of("--forward", "--masque-bind", "--masque-proxy-port");

  private final List<String> rows;

  LimitsPageTest() throws IOException {
    rows =
        Files.readAllLines(Path.of("..", "docs", "limits.md")).stream()
            .filter(line -> line.startsWith("| "))
            .toList();
  }

  @Test
  void everyListenerHasARow() {
    String firstColumn =
        rows.stream().map(row -> row.split("\\|", -1)[1]).collect(Collectors.joining());
    var missing = new TreeSet<String>();
    for (CommandSpec command : CommandTree.all(VexorCommand.commandLine().getCommandSpec())) {
      for (OptionSpec option : CommandTree.options(command)) {
        String name = CommandTree.name(option);
        String qualifiedName = command.qualifiedName().replace("vexor ", "") + " " + name;
        if (isListener(name, option.paramLabel())
            && !firstColumn.contains("`" + name + "`")
            && !firstColumn.contains("`" + qualifiedName + "`")) {
          missing.add(qualifiedName);
        }
      }
    }
    assertEquals(Set.of(), missing, "options that are missing from docs/limits.md");
  }

  private static boolean isListener(String name, String label) {
    return !REMOTE_PORT_OPTIONS.contains(name)
        && (label.matches(".*ADDR.*PORT|PORT") || name.matches("--(listen|.*-bind|.*-socket)"));
  }

  @Test
  void everyFileSizeLimitHasARow() {
    for (UserFile kind : UserFile.values()) {
      assertTrue(
          rows.stream().anyMatch(row -> row.contains("| Size | " + kind.limit() + " |")),
          kind.name());
    }
  }

  @Test
  void everyHttpLimitHasARow() {
    for (Refusals.Limit limit : Refusals.Limit.values()) {
      String label = "`" + limit.name().toLowerCase(Locale.ROOT) + "`";
      assertTrue(rows.stream().anyMatch(row -> row.contains(label)), label);
    }
  }

  @Test
  void theMemoryTableHasTheLimitsOfEveryBudget() {
    List<String> expected =
        Stream.of(MemoryBudget.values())
            .map(budget -> budget.limit(0) + " " + budget.limit(Long.MAX_VALUE))
            .toList();
    List<String> actual =
        rows.stream()
            .dropWhile(row -> !row.startsWith("| Budget |"))
            .skip(1)
            .map(row -> row.replaceAll(",| MiB| ", "").split("\\|", -1))
            .map(cells -> cells[2] + " " + cells[3])
            .toList();
    assertEquals(expected, actual);
  }
}
