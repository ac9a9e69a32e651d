package org.vexor.tpu.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.testkit.rpc.StubRpc;

final class RpcFollowerTest {
  private static final Pattern METHOD_PATTERN = Pattern.compile("\"method\":\"([^\"]*)\"");

  /// A `getMultipleAccounts` result for the feature gates that set the slot duration. Only the gate
  /// for 300 ms slots, which differs from the default duration, is active, since slot 64.
  private static final String FEATURE_GATE_ACCOUNTS =
      "{\"value\":[null,{\"owner\":\"Feature111111111111111111111111111111111111\","
          + "\"data\":[\"AUAAAAAAAAAA\",\"base64\"]},null,null]}";

  private final List<String> requestedMethods = new CopyOnWriteArrayList<>();
  private final SlotClock clock = new SlotClock(SlotClock.DEFAULT_SLOT_NS);
  private HttpServer server;
  private RpcClient client;
  private long nowNs;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          Matcher matcher =
              METHOD_PATTERN.matcher(
                  new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          String methodName = matcher.find() ? matcher.group(1) : "";
          requestedMethods.add(methodName);
          String result =
              switch (methodName) {
                case "getSlot" -> "130";
                case "getClusterNodes" -> "[]";
                case "getMultipleAccounts" -> FEATURE_GATE_ACCOUNTS;
                default -> "null";
              };
          byte[] body =
              "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":%s}"
                  .formatted(result)
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    client =
        new RpcClient(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
            Duration.ofSeconds(20));
  }

  @AfterEach
  void stop() {
    client.close();
    server.stop(0);
  }

  @Test
  void leavesAnRpcNodeThatIsStuckUntilItHasCaughtUp() throws IOException {
    String leader = Pubkey.ZERO.toString();
    try (var stuck = new StubRpc(leader);
        var healthy = new StubRpc(leader);
        var both =
            new RpcClient(
                List.of(
                    RpcUrl.parse(stuck.url().toString()), RpcUrl.parse(healthy.url().toString())),
                Duration.ofSeconds(20))) {
      var follower = new RpcFollower(new ClusterRpc(both), clock, Epochs.PUBLIC_CLUSTERS);
      stuck.slot(1_000);
      for (int slot = 1_000; slot <= 1_100; slot++) {
        healthy.slot(slot);
        nowNs += SlotClock.DEFAULT_SLOT_NS;
        follower.doWork(() -> nowNs);
      }
      assertEquals(1_100, clock.estimate(nowNs).orElseThrow().slot());
      assertEquals(1, both.problems().size());

      // Notifications suspend the polls. The demoted node passes the last polled slot, but lags.
      for (int slot = 1_101; slot <= 1_400; slot++) {
        stuck.slot(slot - 50);
        healthy.slot(slot);
        nowNs += SlotClock.DEFAULT_SLOT_NS;
        boolean _ = clock.observe(SlotSource.RPC, slot, nowNs);
        follower.onSlotNotification(nowNs);
        follower.doWork(() -> nowNs);
        assertEquals(1, both.problems().size());
      }

      for (int slot = 1_401; slot <= 1_430; slot++) {
        stuck.slot(slot);
        healthy.slot(slot);
        nowNs += SlotClock.DEFAULT_SLOT_NS;
        follower.doWork(() -> nowNs);
      }
      assertEquals(List.of(), both.problems());
    }
  }

  @Test
  void takesTheSlotDurationFromFeatureGates() {
    var follower = new RpcFollower(new ClusterRpc(client), clock, new Epochs(64, false));
    follower.doWork(() -> nowNs);
    assertEquals(
        List.of("getSlot", "getClusterNodes"),
        requestedMethods,
        "the first poll must fetch only the slot and the leader addresses");
    nowNs += SlotClock.DEFAULT_SLOT_NS;
    follower.onSlotNotification(nowNs);
    follower.doWork(() -> nowNs);
    assertEquals("getMultipleAccounts", requestedMethods.getLast());
    assertEquals(300_000_000, clock.slotNs(nowNs));
    nowNs += SlotClock.DEFAULT_SLOT_NS;
    follower.doWork(() -> nowNs);
    assertEquals(
        4, requestedMethods.size(), "no request must be made shortly after a slot notification");
  }
}
