package org.vexor.node.cli.localnet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.node.cli.options.MetricsOption;
import org.vexor.runtime.status.Components;
import org.vexor.serve.dashboard.MonitoringSources;

final class OptionalRpcServerTest {
  /// Outside the ranges of `FreePorts` and of ephemeral ports.
  private static final int FIRST_PORT = 23_800;

  @Test
  void skipsAPairThatAnotherServerHasBound() throws Exception {
    try (var running = new RunningLocalnet();
        var feed = MetricsOption.createFeed("localnet", new Components())) {
      var monitoring = new MonitoringSources(feed, _ -> {}, Optional::empty);
      try (var first =
          OptionalRpcServer.openOnFreePair(FIRST_PORT, running.localnet(), monitoring)) {
        int port = first.address().orElseThrow().getPort();
        try (var second = OptionalRpcServer.openOnFreePair(port, running.localnet(), monitoring)) {
          assertTrue(second.address().orElseThrow().getPort() >= port + 2);
        }
      }
    }
  }
}
