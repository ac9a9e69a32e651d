package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.VexorCommand;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import picocli.CommandLine.Model.CommandSpec;

/// Checks that the flags, configuration keys, JSON fields and metrics of past releases still exist.
class ReleasedInterfaceTest {
  /// The commit IDs of past releases. For each, a file in `src/test/resources/released` lists the
  /// names that the release added, one per line. A line starts with the kind of name, as in `flag
  /// run --ledger`, `key run.ledger` or `metric run NAME TYPE`.
  private static final List<String> RELEASES =
      List.of("c46e6e7", "760deec1", "6ce4cf1e", "6f1be7d5", "ef84fec1", "7f2b0086");

  @Test
  void keepsReleasedFlagsKeysJsonFieldsAndMetrics(@TempDir Path directory) throws Exception {
    var missing = new TreeSet<String>();
    for (String release : RELEASES) {
      List<String> names =
          Files.readAllLines(Path.of("src/test/resources/released", release + ".txt"));
      assertFalse(names.isEmpty(), release);
      missing.addAll(names);
    }
    var present = new TreeSet<>(InterfaceProbe.collectNames(directory));
    for (String name : present) {
      missing.remove(name);
      // A released untyped metric may now be a gauge: Prometheus stores both types alike.
      missing.remove(name.replaceFirst(" gauge$", " untyped"));
    }
    missing.removeAll(acceptedNames());
    assertEquals(Set.of(), missing, "released names are missing; deprecate them instead");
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
      table.acceptedKeys().keySet().forEach(key -> names.add("key " + table.name() + "." + key));
    }
    return names;
  }
}
