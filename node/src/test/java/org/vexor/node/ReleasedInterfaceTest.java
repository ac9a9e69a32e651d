package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedInterfaceTest {
  @Test
  void keepsReleasedFlagsKeysJsonFieldsAndMetrics(@TempDir Path directory) throws Exception {
    var missing =
        new TreeSet<>(Files.readAllLines(Path.of("src/test/resources/released/c46e6e7.txt")));
    assertFalse(missing.isEmpty());
    missing.removeAll(InterfaceProbe.observe(directory));
    assertEquals(Set.of(), missing, "released names are missing; deprecate them instead");
  }
}
