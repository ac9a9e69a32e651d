package org.vexor.node.cli.perf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.perf.ControlMessage.Kind;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.FreePorts;

/// Runs `vexor perf` on loopback.
final class PerfCommandTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private static RunningCommand start(String arguments) {
    return RunningCommand.start("perf", List.of(arguments.split(" ", -1)));
  }

  private static ControlConnection accept(ServerSocket server) throws IOException {
    server.setSoTimeout(60_000);
    var control = new ControlConnection(server.accept());
    var _ = control.read(ControlConnection.TIMEOUT, Kind.REQUEST);
    return control;
  }

  @Test
  @EffectOf({
    "perf receive --listen",
    "perf receive --json",
    "perf receive --threads",
    "perf send --json",
    "perf send --threads",
    "perf send --backend",
    "perf send --seconds",
    "perf send --size",
    "perf send --rate"
  })
  void measuresEachBackendAfterRejectingAnInvalidRequest() throws Exception {
    int port = FreePorts.reserve();
    try (var receiver = start("receive --json --threads=2 --listen=127.0.0.1:" + port)) {
      var _ = receiver.awaitErr("listening on");
      try (var other = new Socket(LOOPBACK, port)) {
        other.getOutputStream().write(new byte[ControlMessage.BYTES]);
        var _ = receiver.awaitErr("rejected .* invalid control message");
      }
      try (var sender =
          start(
              "send --json --threads=2 --backend=udp --seconds=0.2 --warm-up=0 --size=100 --rate=1000 127.0.0.1:"
                  + port)) {
        CliRun sent = sender.awaitExit();
        assertEquals(0, sent.exitCode(), sent::toString);
        JsonNode json = new ObjectMapper().readTree(sent.out());
        assertEquals("UDP", json.path("backend").asText());
        assertEquals(2, json.path("threads").asInt());
      }
      List<String> rounds = receiver.awaitExit().out().lines().toList();
      assertEquals(3, rounds.size());
      assertFalse(new ObjectMapper().readTree(rounds.getLast()).path("reason").asText().isEmpty());
      JsonNode udp = new ObjectMapper().readTree(rounds.getFirst());
      assertEquals(2, udp.path("threads").asInt(), udp::toString);
      assertEquals(100, udp.path("payload_bytes").asInt());
      assertEquals(0.2, udp.path("seconds").asDouble());
      assertEquals(udp.path("sent"), udp.path("received"));
      assertTrue(udp.path("sent").asLong() <= 202);
      assertEquals("sender", udp.path("limit").asText());
    }
  }

  @Test
  void sendsNothingUnlessAccepted() throws Exception {
    int port = FreePorts.reserve();
    try (var server = new ServerSocket(port, 1, LOOPBACK);
        var udp = new DatagramSocket(port, LOOPBACK);
        var sender = start("send --rate=100 127.0.0.1:" + port);
        var control = accept(server)) {
      control.send(Kind.MEASURE);
      assertEquals(1, sender.awaitExit().exitCode());
      udp.setSoTimeout(1);
      assertThrows(
          SocketTimeoutException.class, () -> udp.receive(new DatagramPacket(new byte[1], 1)));
    }
  }

  @Test
  @EffectOf("perf send --flows")
  void stopsWithoutHeartbeatsAndExitsWithTheReceiver() throws Exception {
    int port = FreePorts.reserve();
    try (var server = new ServerSocket(port, 1, LOOPBACK);
        var udp = new DatagramSocket(port, LOOPBACK);
        var sender = start("send --rate=50 --flows=3 --seconds=60 127.0.0.1:" + port)) {
      try (var control = accept(server)) {
        control.send(Kind.ACCEPT);
        control.send(Kind.MEASURE);
        ControlMessage sent = control.read(ControlConnection.TIMEOUT, Kind.SENT);
        assertTrue(sent.durationNs() < Kind.REQUEST.maxDurationNs);
        var sourcePorts = new HashSet<Integer>();
        var packet = new DatagramPacket(new byte[1], 1);
        udp.setSoTimeout(60_000);
        for (long i = 0; i < sent.packets(); i++) {
          udp.receive(packet);
          sourcePorts.add(packet.getPort());
        }
        assertEquals(3, sourcePorts.size());
        control.send(Kind.MEASURE);
      }
      assertTrue(sender.awaitExit().err().contains("closed the control connection"));
    }
  }

  @Test
  @EffectOf("perf send --warm-up")
  void refusesMoreBurstsThanOneTestHas() throws Exception {
    try (var server = new ServerSocket(0, 1, LOOPBACK);
        var sender = start("send --rate=1 --warm-up=0 127.0.0.1:" + server.getLocalPort());
        var control = accept(server)) {
      control.send(Kind.ACCEPT);
      for (int i = 0; i < 3 * ReceiveRound.WARM_UPS; i++) {
        control.send(Kind.WARM_UP);
        assertEquals(0, control.read(ControlConnection.TIMEOUT, Kind.SENT).durationNs());
      }
      control.send(Kind.WARM_UP);
      assertTrue(sender.awaitExit().err().contains("unexpected control message WARM_UP"));
    }
  }

  @ParameterizedTest
  @CsvSource({"--seconds,61", "--seconds,NaN", "--size,1473", "--threads,0", "--cpus,99999"})
  void usageErrorsExitWith2(String option, String value) {
    CliRun run =
        RunningCommand.run("perf", "send", option, value, "127.0.0.1:" + FreePorts.reserve());
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains(option), run::toString);
  }
}
