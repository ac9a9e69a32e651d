package org.vexor.serve.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.serve.http.SocketClient;

final class NodeRegistryTest {
  private long nowNs;

  @Test
  void reportsAnIdleNodeAsDownAndRemembersItAcrossRestarts(@TempDir Path directory)
      throws Exception {
    var logLines = new ArrayList<String>();
    Optional<Path> file = Optional.of(directory.resolve("nodes"));
    var registry = new NodeRegistry(file, (_, line) -> logLines.add(line), () -> nowNs);
    registry
        .register("a")
        .onConnect(
            new SocketClient() {
              @Override
              public void send(String text) {}

              @Override
              public void close() {}
            },
            "run");
    // The idle timeout is 12 s.
    nowNs = TimeUnit.SECONDS.toNanos(11);
    registry.tick();
    assertEquals(State.READY, registry.status().getFirst().state());
    nowNs = TimeUnit.SECONDS.toNanos(13);
    registry.tick();
    registry.save();
    assertEquals(List.of("node a connected", "node a stopped reporting"), logLines);
    assertEquals(
        "not reporting: a",
        new NodeRegistry(file, (_, _) -> {}, () -> 0).status().getFirst().reason());
  }
}
