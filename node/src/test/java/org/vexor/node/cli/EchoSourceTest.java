package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.runtime.cluster.PortCheck;

/// Tests that IP echo requests leave from the bind address, on a host with several addresses.
final class EchoSourceTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "run --tvu-bind=127.0.0.2:0 --backend=udp --status-socket=none",
        "doctor --bind-address=127.0.0.2 --backend=udp",
        "spy --gossip-bind=127.0.0.2:0",
        "transfer --to=11111111111111111111111111111112 --lamports=1 --identity=KEY --allow-unfunded-recipient --tvu-bind=127.0.0.2:0 --rpc=http://127.0.0.1:1"
      })
  void aCommandAsksFromItsBindAddress(String command, @TempDir Path directory) throws IOException {
    Path key = directory.resolve("key.json");
    RunningCommand.runSuccessfully("keygen", key);
    try (var entrypoint = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        var _ =
            RunningCommand.start(
                List.of(command.replace("KEY", key.toString()).split(" ", -1)),
                "--entrypoint=127.0.0.1:" + entrypoint.getLocalPort())) {
      entrypoint.setSoTimeout(60_000);
      try (Socket request = entrypoint.accept()) {
        assertEquals("127.0.0.2", request.getInetAddress().getHostAddress());
      }
    }
  }

  @Test
  void thePortCheckProbesThePortsOwnAddress() throws IOException {
    try (var server = IpEchoServer.start(Endpoint.loopback(0), 1)) {
      Entrypoints.Survey survey =
          new Entrypoints(List.of(server.localEndpoint().toString())).query(Endpoint.loopback(0));
      assertEquals(
          new PortCheck.Reachable(),
          PortCheck.of(Endpoint.parse("127.0.0.2:0"), survey, Duration.ofSeconds(10)));
    }
  }
}
