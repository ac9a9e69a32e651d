package org.vexor.node.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.cli.CliRun;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.EffectOf;

/// Tests that `vexor doctor` checks the node that the file and the options of `vexor run` describe.
final class DoctorNodeTest {
  @TempDir private Path directory;

  /// Runs `doctor --json` on a file, in which each `;` of `toml` becomes a line break.
  private JsonNode doctor(String toml) throws IOException {
    Path file = Files.writeString(directory.resolve("v.toml"), toml.replace(";", "\n"));
    CliRun run = CliRun.of(Map.of(), "doctor", "--json", "--config=" + file);
    assertEquals(1, run.exitCode(), run.err());
    return new ObjectMapper()
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .readTree(run.out());
  }

  private static String state(JsonNode result, String check) {
    return result
        .path("checks")
        .valueStream()
        .filter(each -> each.path("check").asText().equals(check))
        .map(each -> each.path("state").asText())
        .findFirst()
        .orElse(result.toString());
  }

  /// Returns a socket on whose port connections are refused.
  private static Socket closedPort() throws IOException {
    var socket = new Socket();
    socket.bind(Endpoint.loopback(0).toSocketAddress());
    return socket;
  }

  @Test
  void checksTheHostAndTheClusterOfTheFile() throws IOException {
    try (var port = closedPort()) {
      JsonNode result =
          doctor(
              "[run];backend='udp';ledger_size=1;entrypoint='127.0.0.1:%d';rpc='http://127.0.0.1:%1$d'"
                  .formatted(port.getLocalPort()));
      assertEquals("UDP", result.path("backend").asText());
      assertEquals("warn", state(result, "configuration"));
      assertEquals("problem", state(result, "entrypoint"));
      assertEquals("problem", state(result, "rpc"));
    }
  }

  @Test
  void theFixOfAHeapWarningNamesTheHeapSize() {
    String out =
        CliRun.of(
                "doctor",
                "--shred-version=1",
                "--allow-unverified-shreds",
                "--grpc=1",
                "--stream-max-accounts=2000000000")
            .out();
    assertTrue(out.matches("(?s).*under load\\s+fix +[^\\n]*JAVA_TOOL_OPTIONS=-Xmx\\d+m.*"), out);
  }

  @Test
  void opensNoConnectionWhileTheRequiredProxyIsDown() throws IOException {
    try (var proxyPort = closedPort();
        var cluster = ServerSocketChannel.open().bind(Endpoint.loopback(0).toSocketAddress())) {
      cluster.configureBlocking(false);
      JsonNode result =
          doctor(
              """
              [run];entrypoint='127.0.0.1:%d';rpc='http://127.0.0.1:%1$d'
              [masque];enabled=true;proxy_host='127.0.0.1';proxy_port=%d;http=['2'];policy='require'"""
                  .formatted(cluster.socket().getLocalPort(), proxyPort.getLocalPort()));
      assertEquals("127.0.0.1:" + proxyPort.getLocalPort(), result.at("/masque/proxy").asText());
      assertEquals("problem", state(result, "proxy"));
      assertEquals("unknown", state(result, "rpc"));
      assertNull(cluster.accept());
    }
  }

  /// `doctor` reads none of these options itself, so each message comes from the resolved node.
  @ParameterizedTest
  @EffectOf({
    "doctor --backend",
    "doctor --xdp-mode",
    "doctor --queues",
    "doctor --xdp-confirm",
    "doctor --tvu-bind",
    "doctor --bind-address",
    "doctor --dynamic-port-range",
    "doctor --public-address",
    "doctor --public-tvu-address",
    "doctor --cluster",
    "doctor --entrypoint",
    "doctor --gossip-bind",
    "doctor --rpc",
    "doctor --expected-genesis-hash",
    "doctor --enable-masque",
    "doctor --interface",
    "doctor --gossip-port",
    "doctor --advertise-shared-tvu"
  })
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --backend=x                               | --backend
          --xdp-mode=x                              | --xdp-mode
          --queues=x                                | --queues
          --xdp-confirm=-1                          | must not be negative
          --tvu-bind=127.0.0.1:1 --bind-address=::1 | not both
          --dynamic-port-range=x                    | expected MIN-MAX
          --public-address=0.0.0.0                  | wildcard
          --public-tvu-address=0.0.0.0:1            | wildcard
          --cluster=x                               | 'x' is not one of
          --entrypoint=x                            | 'x' is not HOST:PORT
          --gossip-bind=x                           | --gossip-bind
          --rpc=ftp://x                             | --rpc
          --expected-genesis-hash=x                 | needs --rpc
          --enable-masque                           | no MASQUE proxy address
          --interface=gone7                         | interface gone7 does not exist
          --shred-version=1 --allow-unverified-shreds --gossip-port=1         | --gossip-port has no effect
          --shred-version=1 --allow-unverified-shreds --advertise-shared-tvu  | --advertise-shared-tvu has no effect
          --shred-version=1 --allow-unverified-shreds --no-serve-repair       | --no-serve-repair has no effect
          """)
  void forwardsTheOptionsOfRun(String options, String expected) {
    CliRun run = CliRun.of(Map.of(), ("doctor " + options).split(" ", -1));
    assertTrue((run.out() + run.err()).contains(expected), run.out() + run.err());
  }
}
