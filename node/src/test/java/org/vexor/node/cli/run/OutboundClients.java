package org.vexor.node.cli.run;

import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.base.net.Connector;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.MasqueNode;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.gateway.outbound.OutboundRouter;
import org.vexor.gossip.bootstrap.IpEchoClient;
import org.vexor.node.process.SystemTrust;
import org.vexor.node.settings.ConfigReader;
import org.vexor.node.settings.TomlTable;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;
import org.vexor.serve.aggregate.Uplink;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.serve.stream.nats.NatsProbe;
import org.vexor.solana.http.HttpClient;
import org.vexor.solana.http.WebSocketServer;
import org.vexor.solana.rpc.RpcClient;

/// The client process of [OutboundRoutesTest]. It repeatedly uses every kind of outbound
/// connection, and prints `KIND: RESULT` whenever a result changes. The result is `ok` or the
/// exception. Each TLS client also connects to [#WRONG_HOST], and reports that under a kind such as
/// `https@other.example`. The clients run in a separate process because routing and the trust store
/// are process-wide.
final class OutboundClients {
  static final String HOST = "server.example";

  /// A host name that the servers' certificate does not cover.
  static final String WRONG_HOST = "other.example";

  static final String OK = "ok";
  static final List<String> TLS_KINDS = List.of("https", "wss", "report", "nats", "grpc");
  static final List<String> PLAIN_KINDS = List.of("http", "ws", "ip-echo");

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration INTERVAL = Duration.ofMillis(700);
  private static final Duration LIFETIME = Duration.ofMinutes(3);

  private OutboundClients() {}

  private interface Client {
    void connect() throws Exception;
  }

  /// Runs the clients. The arguments are the test's directory, followed by the ports of the HTTP,
  /// HTTPS, IP echo, NATS and gRPC servers. The directory holds the MASQUE client's settings in
  /// `client.toml`.
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    SystemTrust.install();
    var router = new OutboundRouter(System.getenv());
    Connector.install(router);
    MasqueConfig masque =
        new ConfigReader(TomlTable.read(directory.resolve("client.toml"))).read(MasqueConfig.class);
    if (masque.enabled()) {
      var proxy = new ProxyUse(MasqueNode.start(masque, Optional.empty(), (_, _) -> {}), _ -> {});
      router.useTunnel(CompletableFuture.completedFuture(proxy), masque.isRequired());
    }
    Map<String, Client> clients = new LinkedHashMap<>();
    clients.put("http", rpcClient("http://" + HOST + ":" + arguments[1]));
    clients.put("ws", webSocketClient("ws://" + HOST + ":" + arguments[1]));
    clients.put("ip-echo", ipEchoClient(arguments[3], masque.enabled()));
    for (String host : List.of(HOST, WRONG_HOST)) {
      String suffix = host.equals(HOST) ? "" : "@" + WRONG_HOST;
      clients.put("https" + suffix, rpcClient("https://" + host + ":" + arguments[2]));
      clients.put("wss" + suffix, webSocketClient("wss://" + host + ":" + arguments[2]));
      clients.put("report" + suffix, reportClient("https://" + host + ":" + arguments[2]));
      clients.put(
          "nats" + suffix,
          () -> NatsProbe.ping(URI.create("tls://me:secret@" + host + ":" + arguments[4])));
      clients.put("grpc" + suffix, grpcClient(host, Integer.parseInt(arguments[5])));
    }
    clients.forEach(
        (kind, client) -> Thread.ofPlatform().daemon().start(() -> repeatAndPrint(kind, client)));
    Thread.sleep(LIFETIME);
  }

  /// Connects repeatedly, and prints each new result. Stops once host name verification fails.
  private static void repeatAndPrint(String kind, Client client) {
    String lastResult = "";
    try {
      while (!lastResult.contains("No subject alternative")) {
        String result = attempt(client);
        if (!result.equals(lastResult)) {
          System.out.println(kind + ": " + result);
          lastResult = result;
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static String attempt(Client client) {
    try {
      client.connect();
      return OK;
    } catch (Exception e) {
      return e.toString();
    }
  }

  private static Client rpcClient(String url) {
    var client = new RpcClient(URI.create(url), TIMEOUT).failFastOnRateLimit();
    return () -> {
      var _ = client.call("getSlot");
    };
  }

  private static Client webSocketClient(String url) {
    return () -> openWebSocket(url, TIMEOUT);
  }

  /// Opens a WebSocket, and closes it.
  static void openWebSocket(String url, Duration timeout) {
    var server =
        new WebSocketServer(URI.create(url), url, Optional.empty(), text -> text, () -> {});
    try (var http = new HttpClient(Connector.SYSTEM, timeout)) {
      var _ = http.open(server, new ChannelInboundHandlerAdapter()).join();
    }
  }

  private static Client grpcClient(String host, int port) {
    var server = InetSocketAddress.createUnresolved(host, port);
    return () -> {
      try (var client = new GrpcClient(server, TlsChannelCredentials.create(), Optional.empty())) {
        Status status =
            client
                .subscribe(
                    HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance(), _ -> {})
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (!status.isOk()) {
          throw new IOException(GrpcClient.describe(status));
        }
      }
    };
  }

  /// Returns a client of Solana's IP echo service, which tells a node its public address. The
  /// client fails if a proxy is configured but was not used, or the reverse.
  ///
  /// If an HTTP proxy is configured (`ALL_PROXY`), the client connects to 0.0.0.0 instead of
  /// 127.0.0.1, because [OutboundRouter] bypasses an HTTP proxy for loopback addresses.
  private static Client ipEchoClient(String port, boolean hasMasqueProxy) {
    boolean hasHttpProxy = System.getenv("ALL_PROXY") != null;
    Endpoint server = Endpoint.parse((hasHttpProxy ? "0.0.0.0:" : "127.0.0.1:") + port);
    return () -> {
      IpEchoClient.Outcome outcome =
          IpEchoClient.query(server, server.anyLocal(), List.of(), (int) TIMEOUT.toMillis());
      if (!(outcome instanceof IpEchoClient.Outcome.Answered answered)
          || answered.isProxied() != (hasHttpProxy || hasMasqueProxy)) {
        throw new IOException(outcome.toString());
      }
    };
  }

  /// Starts reporting to the aggregator at `url` in the background. The returned client only checks
  /// that this connection is up.
  private static Client reportClient(String url) {
    var destination =
        new Uplink.Destination(URI.create(url), "node", Optional.empty(), Optional.empty());
    var feed = new PageFeed("run", "1", new Components());
    var _ =
        Uplink.start(
            destination, new MonitoringSources(feed, _ -> {}, Optional::empty), (_, _) -> {});
    return () -> {
      ComponentStatus uplinkStatus = feed.components().status().getFirst();
      if (uplinkStatus.state() != ComponentStatus.State.READY) {
        throw new IOException(uplinkStatus.reason());
      }
    };
  }
}
