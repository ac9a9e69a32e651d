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

class ReleasedInterfaceTest {
  /// The file of a release lists the names that it added.
  private static final List<String> RELEASES = List.of("c46e6e7", "760deec1");

  @Test
  void keepsReleasedFlagsKeysJsonFieldsAndMetrics(@TempDir Path directory) throws Exception {
    var missing = new TreeSet<String>();
    for (String release : RELEASES) {
      List<String> names =
          Files.readAllLines(Path.of("src/test/resources/released", release + ".txt"));
      assertFalse(names.isEmpty(), release);
      missing.addAll(names);
    }
    missing.removeAll(InterfaceProbe.observe(directory));
    assertEquals(Set.of(), missing, "released names are missing; deprecate them instead");
  }
}
