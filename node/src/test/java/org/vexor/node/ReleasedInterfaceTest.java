package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.VexorCommand;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import picocli.CommandLine.Model.CommandSpec;

/// Checks that the flags, configuration keys, JSON fields, metrics and routes of the last release
/// exist, unless docs/upgrading.md gives the step for their removal.
class ReleasedInterfaceTest {
  /// The last release. Its file in `src/test/resources/released` has one name per line, in the
  /// forms of [InterfaceProbe].
  private static final String RELEASE = "0.8.0";

  private static final Pattern ROW_WITH_STEP = Pattern.compile("(?m)^\\|([^|\n]*)\\| *[^ |\n]");
  private static final Pattern CODE_SPAN = Pattern.compile("`([^`]*)`");

  @Test
  void keepsReleasedNames(@TempDir Path directory) throws Exception {
    var missing =
        new TreeSet<>(Files.readAllLines(Path.of("src/test/resources/released", RELEASE + ".txt")));
    assertFalse(missing.isEmpty());
    missing.removeAll(InterfaceProbe.collectNames(directory));
    missing.removeAll(acceptedNames());
    Set<String> removed = removedNames();
    missing.removeIf(name -> removed.contains(spellingInManual(name)));
    assertEquals(
        Set.of(),
        missing,
        "restore these names, or give their step under 'Removed since "
            + RELEASE
            + "' in docs/upgrading.md");
  }

  /// Returns the code spans in the first column of the table of removals.
  private static Set<String> removedNames() throws IOException {
    String[] parts =
        Files.readString(Path.of("../docs/upgrading.md"))
            .split("\n### Removed since " + Pattern.quote(RELEASE) + "\n", 2);
    String section = parts.length == 2 ? parts[1].split("\n#", 2)[0] : "";
    return ROW_WITH_STEP
        .matcher(section)
        .results()
        .flatMap(row -> CODE_SPAN.matcher(row.group(1)).results())
        .map(span -> span.group(1))
        .collect(Collectors.toSet());
  }

  /// Returns `run --ledger` for `flag run --ledger`, and only the name of a metric, route or field.
  private static String spellingInManual(String name) {
    String[] words = name.split(" ", -1);
    return switch (words[0]) {
      case "metric", "route" -> words[2];
      case "json" -> name.substring(name.lastIndexOf('.') + 1);
      default -> name.substring(words[0].length() + 1);
    };
  }

  /// Returns all accepted flags and configuration keys, including the aliases that completions and
  /// templates omit.
  private static Set<String> acceptedNames() {
    var names = new TreeSet<String>();
    CommandSpec root = VexorCommand.commandLine().getCommandSpec();
    for (CommandSpec command : CommandTree.all(root)) {
      String prefix = command.qualifiedName().replaceFirst("^vexor", "flag") + " ";
      command.optionsMap().keySet().forEach(flag -> names.add(prefix + flag));
    }
    for (OptionTable table : OptionTable.all(root)) {
      Stream.concat(table.acceptedKeys().keySet().stream(), table.renamedKeys().keySet().stream())
          .forEach(key -> names.add("key " + table.name() + "." + key));
    }
    return names;
  }
}
