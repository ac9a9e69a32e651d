package org.vexor.node.cli.shreds;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;

final class ReplayCommandTest {
  private static final int DATAGRAM_COUNT = 40;

  @TempDir private Path directory;

  /// Writes a capture of random datagrams, each with a 32-bit little-endian length prefix.
  private Path writeCapture() throws IOException {
    var random = new Random(4);
    var content = ByteBuffer.allocate(DATAGRAM_COUNT * 1300).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < DATAGRAM_COUNT; i++) {
      byte[] datagram = new byte[1203];
      random.nextBytes(datagram);
      content.putInt(datagram.length).put(datagram);
    }
    Path file = directory.resolve("shreds.bin");
    return Files.write(file, Arrays.copyOf(content.array(), content.position()));
  }

  private static DatagramChannel openReceiver() throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    channel.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 20);
    channel
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .configureBlocking(false);
    return channel;
  }

  private static String address(DatagramChannel channel) throws IOException {
    return "127.0.0.1:" + ((InetSocketAddress) channel.getLocalAddress()).getPort();
  }

  /// Returns all received datagrams without waiting: on loopback, sent datagrams are already in the
  /// receive buffer.
  private static List<byte[]> drain(DatagramChannel channel) throws IOException {
    var received = new ArrayList<byte[]>();
    ByteBuffer buffer = ByteBuffer.allocate(2000);
    while (channel.receive(buffer.clear()) != null) {
      received.add(Arrays.copyOf(buffer.array(), buffer.position()));
    }
    return received;
  }

  @Test
  @RequiresRoot
  void readsStandardInputAndSendsToTheAddressThatHasARoute() throws Exception {
    Path hosts = Files.writeString(directory.resolve("hosts"), "192.0.2.1 peer\n::1 peer\n");
    try (var network = VirtualHosts.create("replay");
        var process =
            VexorProcess.startWithWrapper(
                List.of(
                    "ip",
                    "netns",
                    "exec",
                    network.left().namespace(),
                    "env",
                    "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts,
                    "sh",
                    "-c",
                    "exec \"$@\" <\"$0\"",
                    writeCapture().toString()),
                "shreds",
                "replay",
                "-",
                "--to",
                "peer:9")) {
      assertEquals(0, process.awaitExit(), process.err().toString());
      String summary = process.out().getFirst();
      assertTrue(summary.startsWith("sent 40 of 40 datagrams to [0:0:0:0:0:0:0:1]:9 "), summary);
    }
  }

  @Test
  void sendsTheDatagramsOfTheFileInOrder() throws Exception {
    Path file = writeCapture();
    List<byte[]> datagrams = new ArrayList<>();
    assertInstanceOf(Capture.Recognised.class, CaptureReader.read(file, datagrams::add));
    try (DatagramChannel channel = openReceiver()) {
      CliRun run = CliRun.of("shreds", "replay", file.toString(), "--to", address(channel));
      assertEquals(0, run.exitCode(), run.err());
      assertTrue(run.out().startsWith("sent 40 of 40 datagrams"), run.out());
      assertArrayEquals(datagrams.toArray(), drain(channel).toArray());
    }
  }

  @Test
  void theSameSeedGivesTheSameLossAndOrder() throws Exception {
    Path file = writeCapture();
    try (DatagramChannel channel = openReceiver()) {
      String[] command = {
        "shreds",
        "replay",
        file.toString(),
        "--to",
        address(channel),
        "--loss",
        "0.3",
        "--shuffle",
        "--rate",
        "0",
        "--seed",
        "9"
      };
      assertEquals(0, CliRun.of(command).exitCode());
      List<byte[]> firstRunDatagrams = drain(channel);
      assertTrue(
          firstRunDatagrams.size() < DATAGRAM_COUNT,
          "some datagrams must be lost, but received " + firstRunDatagrams.size());
      CliRun.of(command);
      assertArrayEquals(firstRunDatagrams.toArray(), drain(channel).toArray());
    }
  }

  @Test
  void invalidArgumentsGiveOneErrorLine() throws Exception {
    String file = writeCapture().toString();
    Path randomFile = directory.resolve("noise");
    byte[] bytes = new byte[5000];
    new Random(5).nextBytes(bytes);
    Files.write(randomFile, bytes);
    String[][] invalidArguments = {
      {file},
      {file, "--to", "127.0.0.1"},
      {file, "--to", "127.0.0.1:0"},
      {file, "--to", "127.0.0.1:99999"},
      {file, "--to", "127.0.0.1:9", "--loss", "2"},
      {file, "--to", "127.0.0.1:9", "--rate", "-1"},
      {directory.resolve("absent").toString(), "--to", "127.0.0.1:9"},
      {directory.toString(), "--to", "127.0.0.1:9"},
      {randomFile.toString(), "--to", "127.0.0.1:9"},
    };
    for (String[] arguments : invalidArguments) {
      var command = new ArrayList<>(List.of("shreds", "replay"));
      command.addAll(List.of(arguments));
      CliRun run = CliRun.of(command.toArray(String[]::new));
      assertEquals(2, run.exitCode(), command + ": " + run.err());
      assertEquals(1, run.errLines().size(), run.err());
      assertEquals("", run.out());
    }
  }
}
