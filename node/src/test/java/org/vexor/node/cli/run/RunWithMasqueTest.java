package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.proxy.LocalProxy;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.node.cli.proxy.RunningProxy.Source;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.ProxyFiles;
import org.vexor.testkit.rpc.StubRpc;

/// Tests how `vexor run` and `vexor transfer` use a MASQUE proxy, and the default packet backend of
/// a node whose cluster is on loopback.
@EnabledOnOs(OS.LINUX)
final class RunWithMasqueTest {
  @TempDir private Path directory;

  private static VexorProcess startNode(String... extraArguments) throws IOException {
    var arguments =
        new ArrayList<>(
            List.of(
                "run",
                "--shred-version",
                "1",
                "--tvu-bind",
                "127.0.0.1:0",
                "--backend",
                "udp",
                "--status-socket",
                "none"));
    arguments.addAll(List.of(extraArguments));
    return VexorProcess.start(arguments.toArray(String[]::new));
  }

  private static List<String> threadNames(VexorProcess process) throws IOException {
    var names = new ArrayList<String>();
    Path tasks = Path.of("/proc", Long.toString(process.pid()), "task");
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(tasks)) {
      for (Path task : entries) {
        try {
          names.add(Files.readString(task.resolve("comm")).strip());
        } catch (IOException _) {
          // The thread has terminated.
        }
      }
    }
    return names;
  }

  /// Counts a process's sockets, except Unix sockets: the JDK keeps one open for closing channels.
  private static long networkSocketCount(VexorProcess process) throws IOException {
    List<String> unixSockets =
        Files.readAllLines(
                Path.of("/proc", Long.toString(process.pid()), "net", "unix"),
                StandardCharsets.ISO_8859_1)
            .stream()
            .map(line -> "socket:[" + line.split(" +", -1)[6] + "]")
            .toList();
    long count = 0;
    Path fdDirectory = Path.of("/proc", Long.toString(process.pid()), "fd");
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(fdDirectory)) {
      for (Path each : entries) {
        try {
          String target = Files.readSymbolicLink(each).toString();
          count += target.startsWith("socket:") && !unixSockets.contains(target) ? 1 : 0;
        } catch (NoSuchFileException _) {
          // The file descriptor has been closed.
        }
      }
    }
    return count;
  }

  @Test
  void connectsToTheProxyOnlyWhenEnabled() throws Exception {
    try (VexorProcess nodeWithoutProxy = startNode();
        VexorProcess nodeWithProxy =
            startNode(
                "--enable-masque",
                "--masque-proxy-host",
                "127.0.0.1",
                "--masque-proxy-port",
                "9")) {
      String _ =
          nodeWithoutProxy.awaitErr(
              line -> line.startsWith("warning: leader signatures are NOT checked"));
      String line =
          nodeWithProxy.awaitErr(each -> each.startsWith("MASQUE proxy 127.0.0.1:9 unreachable"));
      assertTrue(line.endsWith("; continuing without the proxy"), line);
      List<String> threadsWithoutProxy = threadNames(nodeWithoutProxy);
      assertTrue(
          threadsWithoutProxy.stream().noneMatch(name -> name.startsWith("masque")),
          threadsWithoutProxy::toString);
      assertEquals(
          1, networkSocketCount(nodeWithoutProxy), "the only network socket must be the TVU port");
      assertTrue(threadNames(nodeWithProxy).stream().anyMatch(name -> name.startsWith("masque")));
      assertEquals(0, nodeWithoutProxy.terminate());
      assertEquals(0, nodeWithProxy.terminate());
      assertTrue(nodeWithoutProxy.err().stream().noneMatch(each -> each.contains("MASQUE")));
    }
  }

  /// With the policy `require`, no traffic may bypass the proxy, so the node does not start while
  /// the proxy is unreachable. Nothing listens on port 9.
  @Test
  void waitsForARequiredProxy() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            """
            [masque]
            enabled = true
            proxy_host = "127.0.0.1"
            proxy_port = 9
            http = ["2"]
            policy = "require"
            """);
    try (VexorProcess node = startNode("--config", file.toString())) {
      String line = node.awaitErr(each -> each.contains("MASQUE"));
      assertTrue(
          line.startsWith("warning: waiting for the MASQUE proxy 127.0.0.1:9: unreachable"), line);
      assertTrue(node.err().stream().noneMatch(each -> each.contains("TVU started")));
    }
  }

  @Test
  void stopsWhileItWaitsForABoundPort() throws Exception {
    Path file = Files.writeString(directory.resolve("vexor.toml"), "[masque]\nhttp = ['3']\n");
    String settings = "bound_udp = ['127.0.0.3']\n[proxy.limits]\nconnections_per_address = 1";
    try (var proxy = RunningProxy.selfSigned(directory, settings);
        VexorProcess node =
            startNode(
                "--config=" + file,
                "--proxy=https://" + proxy.address(),
                "--masque-ca=" + proxy.ca(),
                "--masque-bind")) {
      String _ = node.awaitErr(line -> line.startsWith("tvu is routed via tunnel"));
      assertEquals(0, node.terminate(), () -> node.err().toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--forward", "--report-proxy"})
  void refusesOptionsThatBypassARequiredProxy(String option) throws Exception {
    try (VexorProcess node =
        startNode(
            "--enable-masque",
            "--masque-proxy-host=127.0.0.1",
            "--masque-policy=require",
            option + "=[::ffff:127.0.0.1]:9")) {
      assertEquals(2, node.awaitExit());
      assertTrue(node.err().getLast().startsWith("vexor: " + option), node.err()::toString);
    }
  }

  /// The node binds 127.0.0.9, but must advertise the proxy's address, 127.0.0.1.
  @Test
  void aRequiredProxyHidesTheBindAddress() throws Exception {
    try (MasqueProxy proxy = LocalProxy.start(directory, 0, "");
        var entrypoint = IpEchoServer.start(Endpoint.loopback(0), 1);
        VexorProcess node =
            VexorProcess.start(
                "run",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--bind-address=127.0.0.9",
                "--dynamic-port-range=21710-21730",
                "--backend=udp",
                "--status-socket=none",
                "--enable-masque",
                "--masque-proxy-host=https://127.0.0.1:" + proxy.localAddress().getPort(),
                "--masque-ca=" + ProxyFiles.caCertificate(directory),
                "--masque-policy=require")) {
      for (String linePrefix : List.of("  gossip ", "  tvu ")) {
        String line = node.awaitErr(each -> each.startsWith(linePrefix));
        assertTrue(line.contains(" 127.0.0.1:"), line);
      }
    }
  }

  @Test
  @SuppressWarnings("try") // The proxy is stopped early.
  void reportsAProxyThatIsDownAndThenBindsNoPort() throws Exception {
    Path socket = directory.resolve("status.sock");
    String settings =
        "self_signed = '%s'\nallow = ['127.0.0.0/8']\n".formatted(directory.resolve("pki"));
    try (var proxy =
            RunningProxy.start(
                directory,
                Source.FILE,
                settings + "listen = '127.0.0.1:0'\nbound_udp = ['127.0.0.3']");
        var entrypoint = IpEchoServer.start(Endpoint.loopback(0), 1);
        var rpc = new StubRpc(Pubkey.ZERO.toString());
        VexorProcess node =
            VexorProcess.start(
                "run",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--status-socket=" + socket,
                "--metrics=127.0.0.1:0",
                "--rpc=" + rpc.url(),
                "--rpc-bind=127.0.0.1:0",
                "--proxy=" + proxy.address(),
                "--masque-ca=" + directory.resolve("pki/ca.pem"),
                "--masque-bind")) {
      // A slot that stands still would be a second fault.
      var slot = new AtomicLong(10);
      rpc.stub("getSlot", _ -> Long.toString(slot.incrementAndGet()));
      node.await(() -> row(socket, "MASQUE").contains("ready over"));
      assertTrue(row(socket, "Gossip").contains("\"follow the checklist"));
      URI readyz =
          URI.create(
              node.awaitErr(line -> line.startsWith("  dashboard")).replaceFirst(".* ", "")
                  + "readyz");

      proxy.close();
      node.await(() -> body(readyz).contains(": MASQUE proxy " + proxy.address() + " unreachable"));
      assertTrue(row(socket, "Gossip").contains("\"fix the MASQUE row first"));

      try (var _ =
          RunningProxy.start(
              directory, Source.FILE, settings + "listen = '" + proxy.address() + "'")) {
        String refusal = "did not allocate a bound UDP port: the proxy answered";
        node.await(() -> row(socket, "MASQUE").contains(refusal));
        assertTrue(row(socket, "MASQUE").contains("\"degraded\""));
        assertFalse(row(socket, "MASQUE").contains("fix the MASQUE row"));
        assertTrue(body(readyz).contains("did not allocate a bound UDP port"));
        String rpcReason = body(URI.create(readyz + "/rpc"));
        assertTrue(rpcReason.contains("did not allocate a bound UDP port"), rpcReason);
        String _ = node.awaitErr(line -> line.contains(refusal) && line.endsWith("; retrying"));
      }
    }
  }

  /// Returns a status row as JSON, without its metrics; empty until the node responds.
  private static String row(Path socket, String component) {
    String status = CliRun.of("status", "--json", "--socket=" + socket).out();
    Matcher row = Pattern.compile('"' + component + "\"[^{]*").matcher(status);
    return row.find() ? row.group() : "";
  }

  private static String body(URI uri) {
    try (var client = HttpClient.newHttpClient()) {
      return client
          .sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
          .join()
          .body();
    }
  }

  @Test
  void transferRejectsAnEntrypointWithARequiredProxy() throws Exception {
    Path payer = directory.resolve("payer.json");
    String to = KeypairFile.generate(payer, false).publicKey().toString();
    CliRun run =
        CliRun.of(
            "transfer",
            "--rpc=http://127.0.0.1:9",
            "--entrypoint=127.0.0.1:9",
            "--identity=" + payer,
            "--to=" + to,
            "--lamports=5",
            "--enable-masque",
            "--masque-proxy-host=127.0.0.1",
            "--masque-policy=require");
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("--entrypoint would bypass the proxy"), run.err());
  }

  @Test
  void defaultsToTheUdpBackendForAClusterOnLoopback() throws Exception {
    try (var entrypoint = IpEchoServer.start(Endpoint.loopback(0), 1);
        VexorProcess node =
            VexorProcess.start(
                "run",
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--tvu-bind=0.0.0.0:0",
                "--status-socket=none")) {
      assertEquals(
          "TVU started with UDP",
          node.awaitErr(line -> line.startsWith("TVU started")),
          node.err()::toString);
    }
  }
}
