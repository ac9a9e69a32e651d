package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.base.net.Connector;
import org.vexor.gateway.outbound.OutboundRouter;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.proxy.LocalProxy;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.http.SocketListener;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.ProxyFiles;

/// Tests access to an RPC node whose name only a corporate HTTP proxy can resolve. [OfficeProxy] is
/// that proxy: it resolves every name to loopback, and accepts only the credentials `me:p@ss`. A
/// process reads its proxy environment variables once, so each case runs in its own process.
final class OfficeProxyTest {
  static final String GET_SLOT_RESPONSE = "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":40}";

  @TempDir private Path directory;

  /// A main class that makes an RPC call and opens a WebSocket to the `HOST:PORT` in its argument.
  static final class RpcCaller {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private RpcCaller() {}

    public static void main(String[] arguments) throws Exception {
      Connector.install(new OutboundRouter(System.getenv()));
      try (var client = new RpcClient(URI.create("http://" + arguments[0]), TIMEOUT)) {
        System.out.println("slot " + client.call("getSlot"));
        OutboundClients.openWebSocket("ws://" + arguments[0], TIMEOUT);
        System.out.println("connected");
      }
    }
  }

  static final class NoOpSocketListener implements SocketListener {
    @Override
    public void onConnect(HttpCall call, SocketClient client) {}

    @Override
    public void onMessage(SocketClient client, String text) {}

    @Override
    public void onDisconnect(SocketClient client) {}
  }

  @Test
  void rpcCallsAndWebSocketsUseTheProxy() throws Exception {
    HttpSite site =
        new HttpSite()
            .on("POST", "/", _ -> ServerResponse.of("application/json", GET_SLOT_RESPONSE))
            .socket("/", new NoOpSocketListener());
    try (var httpProxy = new OfficeProxy();
        HttpPort rpcServer =
            HttpPort.start(site, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
      String rpcAuthority = "rpc.example:" + rpcServer.address().getPort();
      try (VexorProcess caller =
          VexorProcess.startClass(
              RpcCaller.class, Map.of("HTTP_PROXY", httpProxy.url("me:p%40ss")), rpcAuthority)) {
        assertEquals(0, caller.awaitExit(), () -> caller.out() + " " + caller.err());
        assertEquals(List.of("slot 40", "connected"), caller.out());
      }
      assertEquals(
          List.of(
              "POST http://" + rpcAuthority + "/ HTTP/1.1",
              "CONNECT " + rpcAuthority + " HTTP/1.1"),
          httpProxy.requestLines());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void aRefusalByTheMasqueProxyIsNotAttributedToTheRpcNode(String scheme) throws Exception {
    Path payerFile = directory.resolve("payer.json");
    Keypair key = KeypairFile.generate(payerFile, /* overwrite= */ false);
    try (MasqueProxy proxy = LocalProxy.start(directory, 0, "");
        VexorProcess sender =
            VexorProcess.startWithEnvironment(
                Map.of(),
                "transfer",
                "--rpc=" + scheme + "://192.0.2.9:8899",
                "--proxy=localhost:" + proxy.localAddress().getPort(),
                "--masque-ca=" + ProxyFiles.caCertificate(directory),
                "--masque-policy=require",
                "--identity=" + payerFile,
                "--to=" + key.publicKey(),
                "--lamports=5")) {
      assertEquals(2, sender.awaitExit(), () -> sender.out() + " " + sender.err());
      String message = sender.err().getLast();
      assertTrue(message.contains("the MASQUE proxy denies access; check its --allow"), message);
    }
  }

  @Test
  void transferReportsFailedProxyAuthentication() throws Exception {
    Path payerFile = directory.resolve("payer.json");
    Keypair key = KeypairFile.generate(payerFile, /* overwrite= */ false);
    try (var httpProxy = new OfficeProxy();
        VexorProcess sender =
            VexorProcess.startWithEnvironment(
                Map.of("ALL_PROXY", httpProxy.url("me:wrong")),
                "transfer",
                "--rpc=http://rpc.example:8899",
                "--identity=" + payerFile,
                "--to=" + key.publicKey(),
                "--lamports=5")) {
      assertEquals(2, sender.awaitExit(), () -> sender.out() + " " + sender.err());
      String message = sender.err().getLast();
      assertTrue(message.contains("proxy authentication failed"), message);
      assertEquals(List.of(), httpProxy.requestLines());
    }
  }
}
