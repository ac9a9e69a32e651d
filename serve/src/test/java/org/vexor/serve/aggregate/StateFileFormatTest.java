package org.vexor.serve.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that [NodeRegistry] can still read the first format of its file of node names.
final class StateFileFormatTest {
  @Test
  void loadsVersion1(@TempDir Path directory) throws Exception {
    Path state = directory.resolve("nodes");
    try (InputStream sample = getClass().getResourceAsStream("state-v1.txt")) {
      Files.copy(sample, state);
    }
    var registry = new NodeRegistry(Optional.of(state), (_, _) -> {}, () -> 0);
    assertEquals(Set.of("ams-1", "rack 2 node@10.0.0.2:8001"), registry.nodes.keySet());
  }
}
