package org.vexor.serve.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.testkit.Fixtures;

/// Tests that [NodeRegistry] can still read the first format of its file of node names.
final class StateFileFormatTest {
  @Test
  void loadsVersion1(@TempDir Path directory) throws Exception {
    Path state = directory.resolve("nodes");
    Fixtures.copyResource(getClass(), "state-v1.txt", state);
    var registry = new NodeRegistry(Optional.of(state), (_, _) -> {}, () -> 0);
    assertEquals(Set.of("ams-1", "rack 2 node@10.0.0.2:8001"), registry.nodes.keySet());
  }
}
