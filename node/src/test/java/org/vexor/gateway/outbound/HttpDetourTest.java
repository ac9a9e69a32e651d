package org.vexor.gateway.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.MasqueNode;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.gateway.proxy.LocalProxy;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.serve.http.HttpAnswer;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;

final class HttpDetourTest {
  /// This host by a name that is not known as one of its own, so that a proxy may be on the way.
  private static final String HERE = "[::ffff:127.0.0.1]";

  @TempDir private Path folder;
  private final HttpWays ways = new HttpWays(new ProxyVariables(Map.of()), Optional.empty());

  private static final class Remembering implements HttpDetour {
    private final List<String> turns = new ArrayList<>();

    @Override
    public NamedProxy proxy() {
      return new NamedProxy(InetSocketAddress.createUnresolved("own", 1), Optional.empty());
    }

    @Override
    public boolean isUsable() {
      return true;
    }

    @Override
    public boolean isOnly() {
      return false;
    }

    @Override
    public void turned(String place, boolean byDetour, String why) {
      turns.add(place + " " + byDetour);
    }
  }

  private Proxy way(String url) {
    return ways.select(URI.create(url)).getFirst();
  }

  @Test
  void isTakenToWhomTheStraightWayDoesNotLead() throws Exception {
    var own = new Remembering();
    ways.detour(CompletableFuture.completedFuture(own));
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertEquals(Proxy.NO_PROXY, way("http://" + HERE + ":" + free.getLocalPort()));
    }
    assertEquals(own.proxy().way(), way("http://node.invalid:8899/"));
    assertEquals(own.proxy().way(), way("http://node.invalid:8899/"));
    assertEquals(List.of("node.invalid:8899 true"), own.turns, "it is told once");
    ways.noDetour();
    assertEquals(Proxy.NO_PROXY, way("http://node.invalid:8899/"));
  }

  @Test
  void leadsThroughTheNodesProxyAndNothingGoesPastOneThatIsRequired() throws Exception {
    HttpSite site = new HttpSite().get("/", _ -> HttpAnswer.of("text/plain", "there"));
    try (HttpPort node =
            HttpPort.start(site, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        MasqueProxy proxy = LocalProxy.start(folder, 0, "");
        ProxyUse use =
            new ProxyUse(
                MasqueNode.start(required(proxy.localAddress().getPort()), (_, _) -> {}),
                _ -> {})) {
      ways.detour(CompletableFuture.completedFuture(use));
      assertTrue(use.node().awaitVerdict(Duration.ofSeconds(60)).isUsable());
      URI url = URI.create("http://" + HERE + ":" + node.address().getPort() + "/");
      assertEquals(use.proxy().way(), way(url.toString()));
      assertEquals("200 there", ask(url, use.proxy().login().orElseThrow()));
      assertEquals(
          "407 ",
          ask(url, new PasswordAuthentication("other", new char[0])),
          "of this process alone");
    }
  }

  private String ask(URI url, PasswordAuthentication login) throws Exception {
    String pair = login.getUserName() + ":" + new String(login.getPassword());
    String text = Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    try (HttpClient http = HttpClient.newBuilder().proxy(ways).build()) {
      HttpResponse<String> answer =
          http.send(
              HttpRequest.newBuilder(url).header("Proxy-Authorization", "Basic " + text).build(),
              HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    }
  }

  private MasqueConfig required(int port) {
    return new MasqueConfig(
        true,
        Optional.of("127.0.0.1"),
        port,
        Optional.of(LocalProxy.authority(folder)),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        MasqueConfig.Policy.REQUIRE,
        Optional.empty());
  }
}
