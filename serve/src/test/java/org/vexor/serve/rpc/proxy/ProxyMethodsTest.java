package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.rpc.RpcCalls.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests forwarding, and the proxy's own methods other than `sendTransaction`.
final class ProxyMethodsTest {
  private final ProxyFixture proxy = new ProxyFixture();

  ProxyMethodsTest() throws IOException {}

  @AfterEach
  void close() {
    proxy.close();
  }

  /// The last three are the proxy's own methods, with parameters that it does not know.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "getSignatureStatuses", "getLatestBlockhash", "isBlockhashValid", "getSlot",
            "getBlockHeight",
        "getSlotLeader", "getSlotLeaders", "getLeaderSchedule", "getEpochInfo", "getEpochSchedule",
        "getGenesisHash", "getVersion", "getRankMap", "getVatActiveSetRankMap", "aFutureMethod",
        "getHealth", "getIdentity", "getClusterNodes"
      })
  void forwardsRequestsResultsAndErrorsUnchanged(String method) {
    String params = "[0,{'commitment':'recent','minContextSlot':18446744073709551615,'new':null}]";
    String result = "{'context':{'slot':3},'value':[null,18446744073709551615,0.5]}";
    proxy.result(method, result);
    assertEquals(json(result), proxy.calls.call(method, params).path("result"));
    assertEquals(
        List.of(
            json("{'jsonrpc':'2.0','id':7,'method':'%s','params':%s}".formatted(method, params))),
        proxy.upstreamRequests);

    String error = "{'code':-32016,'message':'Not reached','data':{'contextSlot':3}}";
    proxy.error(method, error);
    assertEquals(json(error), proxy.calls.call(method, params).path("error"));
    assertEquals(List.of(method, method), proxy.upstreamMethods());
  }

  @Test
  void streamsALongResponse() {
    proxy.result("getBlock", "'" + "x".repeat(200_000) + "'");
    JsonNode response = proxy.calls.call("getBlock", "[1]");
    assertEquals(200_000, response.path("result").asText().length());
    assertEquals(7, response.path("id").asInt());
  }

  @ParameterizedTest
  @CsvSource({"getRankMap, getVatActiveSetRankMap", "getVatActiveSetRankMap, getRankMap"})
  void triesTheOtherNameOfTheRankMapMethod(String requested, String supported) {
    assertEquals(-32601, proxy.calls.call(requested, "[5]").at("/error/code").asInt());
    proxy.result(supported, "1");
    assertEquals(1, proxy.calls.call(requested, "[5]").path("result").asInt());
    assertEquals(json("[5]"), proxy.upstreamRequests.getLast().path("params"));
  }

  @Test
  void aRateLimitFailsOnlyItsOwnCall() {
    proxy.httpStatus("getBlock", 429);
    proxy.result("getSlot", "5");
    assertEquals(429, proxy.calls.call("getBlock", "[1]").at("/error/code").asInt());
    assertEquals(5, proxy.calls.call("getSlot", "[]").path("result").asInt());
    proxy.result("getBlock", "6");
    assertEquals(6, proxy.calls.call("getBlock", "[1]").path("result").asInt());
  }

  @Test
  void removesTheApiKeyFromAnUpstreamError() {
    proxy.error("getSlot", "{'code':-1,'message':'bad key SECRET123','data':{'key':'SECRET123'}}");
    String error = proxy.calls.call("getSlot", "[]").path("error").toString();
    assertTrue(error.contains("bad key") && !error.contains("SECRET123"), error);
  }

  @Test
  void reportsAnOutageWithoutTheUrl() {
    proxy.httpStatus("getSlot", 502);
    assertEquals(
        json(
            "{'code':-32603,'message':'the upstream RPC node is unavailable: HTTP status 502: busy'}"),
        proxy.calls.call("getSlot", "[]").path("error"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "null"})
  void reportsItsOwnIdentityAndGossipTable(String params) {
    assertEquals(
        json("{'identity':'" + ProxyFixture.IDENTITY + "'}"),
        proxy.calls.call("getIdentity", params).path("result"));
    assertEquals(
        json(
            """
            [{'pubkey':'%s','gossip':'192.0.2.1:8001','tvu':'[2001:db8:1:2:3:4:5:6]:8002',
              'tpu':null,'tpuForwards':null,'tpuForwardsQuic':null,'tpuQuic':null,'tpuVote':null,
              'serveRepair':null,'pubsub':null,'rpc':null,'version':'1.2.3','clientId':null,
              'featureSet':null,'shredVersion':9}]
            """
                .formatted(ProxyFixture.IDENTITY)),
        proxy.calls.call("getClusterNodes", params).path("result"));
    assertEquals(List.of(), proxy.upstreamRequests);
  }

  @Test
  void onlyTheGossipTableCountsAsALargeResponse() {
    assertTrue(proxy.methods.buildsLargeResponse("getClusterNodes"));
    assertFalse(proxy.methods.buildsLargeResponse("getLeaderSchedule"));
  }

  private JsonNode health() {
    return proxy.calls.call("getHealth", "[]");
  }

  @Test
  void isHealthyOnlyIfBothNodesAre() {
    proxy.result("getHealth", "'ok'");
    assertEquals("ok", health().path("result").asText());
    proxy.problem = Optional.of("no leader is known");
    assertEquals(
        json(
            "{'code':-32005,'message':'Node is unhealthy: no leader is known','data':{'numSlotsBehind':null}}"),
        health().path("error"));

    String behind =
        "{'code':-32005,'message':'Node is behind by 100 slots','data':{'numSlotsBehind':100}}";
    proxy.error("getHealth", behind);
    assertEquals(json(behind), health().path("error"));
    proxy.problem = Optional.empty();
    assertEquals(json(behind), health().path("error"));
  }

  @Test
  void isUnhealthyWhileTheUpstreamNodeIsDown() {
    proxy.httpStatus("getHealth", 502);
    JsonNode error = health().path("error");
    assertEquals(-32005, error.path("code").asInt());
    assertEquals(
        "Node is unhealthy: the upstream RPC node is unavailable: HTTP status 502: busy",
        error.path("message").asText());
    proxy.httpStatus("getHealth", 429);
    assertEquals(429, health().at("/error/code").asInt());
  }

  @Test
  void anUpstreamNodeWithoutGetHealthCountsAsHealthy() {
    assertEquals("ok", health().path("result").asText());
  }
}
