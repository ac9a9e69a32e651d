package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.rpc.RpcCalls.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.rpc.SubmitResult;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;

/// Tests the proxy's `sendTransaction`: what it asks the upstream node, and what it submits.
final class SendTransactionTest {
  private static final String SIMULATE = "simulateTransaction";
  private static final TransactionSigner PAYER = TransactionSigner.of(Keypair.generate());
  private static final Transaction TRANSFER =
      Transaction.sign(
          new MessageBuilder(PAYER.pubkey())
              .add(SystemProgram.transfer(PAYER.pubkey(), ProxyFixture.IDENTITY, 5))
              .buildLegacy(Hash.ZERO),
          List.of(PAYER));
  static final String SIGNATURE = TRANSFER.signatures().getFirst().toString();
  static final String BASE64 = Base64.getEncoder().encodeToString(TRANSFER.toByteArray());

  private final ProxyFixture proxy = new ProxyFixture();

  SendTransactionTest() throws IOException {
    proxy.result(SIMULATE, "{'context':{'slot':9},'value':{'err':null}}");
  }

  @AfterEach
  void close() {
    proxy.close();
  }

  /// Sends in base64.
  ///
  /// @param options further members of the options object, each with a leading comma
  private JsonNode send(String transaction, String options) {
    return proxy.calls.call(
        "sendTransaction", "['%s',{'encoding':'base64'%s}]".formatted(transaction, options));
  }

  private JsonNode refusal(JsonNode response) {
    assertEquals(List.of(), proxy.submitted);
    assertTrue(response.has("error"), response::toString);
    return response.path("error");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ",null",
        ",{}",
        ",{'encoding':'base58'}",
        ",{'encoding':'binary'}",
        ",{'encoding':null,'maxRetries':null,'minContextSlot':null,'preflightCommitment':null,'skipPreflight':false}"
      })
  void simulatesAtFinalizedAndSubmitsByDefault(String options) {
    JsonNode response =
        proxy.calls.call(
            "sendTransaction",
            "['%s'%s]".formatted(Base58.encode(TRANSFER.toByteArray()), options));
    assertEquals(SIGNATURE, response.path("result").asText(), response::toString);
    assertEquals(List.of(SIMULATE), proxy.upstreamMethods());
    assertEquals(
        json("['%s',{'encoding':'base64','commitment':'finalized'}]".formatted(BASE64)),
        proxy.upstreamRequests.getFirst().path("params"));
    ProxyFixture.Submitted submitted = proxy.submitted.getFirst();
    assertEquals(SIGNATURE, submitted.signature().toString());
    assertEquals(BASE64, Base64.getEncoder().encodeToString(submitted.bytes().bytes()));
    assertEquals(OptionalInt.empty(), submitted.retries());
  }

  @Test
  void passesTheCommitmentAndTheMinimumSlotToTheSimulation() {
    send(BASE64, ",'preflightCommitment':'confirmed','minContextSlot':0");
    assertEquals(
        json("{'encoding':'base64','commitment':'confirmed','minContextSlot':0}"),
        proxy.upstreamRequests.getFirst().at("/params/1"));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "3, 3",
    "2147483646, 2147483646",
    "2147483647, -1",
    "4294967296, -1",
    "18446744073709551615, -1"
  })
  void limitsRetries(String maxRetries, int expected) {
    send(BASE64, ",'maxRetries':" + maxRetries);
    assertEquals(expected, proxy.submitted.getFirst().retries().orElse(-1));
  }

  @ParameterizedTest
  @ValueSource(ints = {65, 97, 120})
  void submitsVersion1WithAsManyAccountsAsFit(int accountCount) {
    List<AccountMeta> others =
        Stream.generate(() -> AccountMeta.writable(Keypair.generate().publicKey()))
            .limit(accountCount - 2L)
            .toList();
    Transaction transaction =
        Transaction.sign(
            new MessageBuilder(PAYER.pubkey())
                .add(new Instruction(Pubkey.ZERO, others, Octets.EMPTY))
                .buildV1(Hash.ZERO, TransactionConfig.NONE),
            List.of(PAYER));
    JsonNode response = send(Base64.getEncoder().encodeToString(transaction.toByteArray()), "");
    assertEquals(1, proxy.submitted.size(), response::toString);
    assertEquals(List.of(SIMULATE), proxy.upstreamMethods());
  }

  @Test
  void skippingPreflightNeedsNoUpstreamNode() {
    assertEquals(SIGNATURE, send(BASE64, ",'skipPreflight':true").path("result").asText());
    assertEquals(List.of(), proxy.upstreamRequests);
    assertEquals(1, proxy.submitted.size());
  }

  @Test
  void checksTheMinimumSlotAtProcessedWithoutPreflight() {
    String options = ",'skipPreflight':true,'preflightCommitment':'finalized','minContextSlot':12";
    String error = "{'code':-32016,'message':'Not reached','data':{'contextSlot':11}}";
    proxy.error("getSlot", error);
    assertEquals(json(error), refusal(send(BASE64, options)));
    assertEquals(
        json("[{'commitment':'processed','minContextSlot':12}]"),
        proxy.upstreamRequests.getFirst().path("params"));
    proxy.result("getSlot", "12");
    assertEquals(SIGNATURE, send(BASE64, options).path("result").asText());
  }

  @Test
  void reportsAFailedSimulationWithoutItsBalances() {
    proxy.result(
        SIMULATE,
        "{'value':{'err':{'InstructionError':[2,{'Custom':17}]},'logs':['a'],'fee':5,'preBalances':[1]}}");
    JsonNode error = refusal(send(BASE64, ""));
    assertEquals(-32002, error.path("code").asInt());
    assertEquals(
        "Transaction simulation failed: Error processing Instruction 2: custom program error: 0x11",
        error.path("message").asText());
    assertEquals(json("['a']"), error.at("/data/logs"));
    assertEquals(5, error.at("/data/fee").asInt());
    assertTrue(error.at("/data/preBalances").isNull());
  }

  @Test
  void verifiesSignaturesUnlessPreflightIsSkipped() {
    byte[] forged = TRANSFER.toByteArray();
    forged[10] ^= 1;
    String text = Base64.getEncoder().encodeToString(forged);
    assertEquals("SignatureFailure", refusal(send(text, "")).at("/data/err").asText());
    assertTrue(send(text, ",'skipPreflight':true").has("result"));
  }

  @ParameterizedTest
  @CsvSource({"504, -32603", "500, -32603", "200, -32603", "429, 429"})
  void aFailedPreflightCallIsAnError(int httpStatus, int code) {
    proxy.httpStatus(SIMULATE, httpStatus);
    assertEquals(code, refusal(send(BASE64, "")).path("code").asInt());
  }

  @Test
  void theProxyIsUnhealthyWhileEveryPreflightCheckFails() {
    proxy.result("getHealth", "'ok'");
    proxy.httpStatus(SIMULATE, 500);
    for (int i = 0; i < 4; i++) {
      assertEquals(Optional.empty(), proxy.methods.problem());
      proxy.nowNs = (i + 1) * 6_000_000_000L;
      var _ = refusal(send(BASE64, ""));
      assertTrue(send(BASE64, ",'skipPreflight':true").has("result"));
      proxy.submitted.clear();
    }
    String message = proxy.calls.call("getHealth", "[]").at("/error/message").asText();
    assertTrue(
        message.startsWith("Node is unhealthy: no preflight check completed for 18 s: "), message);

    proxy.nowNs = 35_000_000_000L;
    proxy.methods.probe();
    assertTrue(proxy.calls.call("getHealth", "[]").has("error"), "idleness is no success");

    proxy.nowNs = 40_000_000_000L;
    proxy.result(SIMULATE, "{'value':{'err':'BlockhashNotFound'}}");
    proxy.methods.probe();
    assertEquals("ok", proxy.calls.call("getHealth", "[]").path("result").asText());
  }

  @Test
  void theProxyIsUnhealthyWhileClientsGetNoBlockhash() {
    proxy.httpStatus("getLatestBlockhash", 503);
    assertTrue(proxy.calls.call("getLatestBlockhash", "[]").has("error"));
    proxy.nowNs = 20_000_000_000L;
    proxy.methods.probe();
    assertTrue(proxy.methods.problem().orElseThrow().reason().startsWith("no blockhash forwarded"));
    proxy.nowNs = 25_000_000_000L;
    proxy.result("getLatestBlockhash", "{}");
    proxy.methods.probe();
    assertEquals(Optional.empty(), proxy.methods.problem());
  }

  @ParameterizedTest
  @CsvSource({"-32602", "-32600", "-32700", "-32016", "413"})
  void aProbeTellsAClientsMistakeFromARefusedMethod(int code) {
    String method = "getLatestBlockhash";
    Runnable refuse =
        () -> {
          if (code > 0) {
            proxy.httpStatus(method, code);
          } else {
            proxy.error(method, "{'code':" + code + ",'message':'invalid'}");
          }
        };
    long nowNs = 0;
    for (boolean isMistake : new boolean[] {true, false}) {
      for (int i = 0; i < 5; i++) {
        nowNs += 4_000_000_000L;
        proxy.nowNs = nowNs;
        refuse.run();
        assertTrue(proxy.calls.call(method, "[]").has("error"));
        if (isMistake) {
          proxy.result(method, "{}");
        }
        proxy.methods.probe();
      }
      assertEquals(isMistake, proxy.methods.problem().isEmpty());
    }
  }

  @Test
  void aWorkingProxyDoesNotProbe() {
    proxy.result(SIMULATE, "{'value':{'err':null}}");
    assertTrue(send(BASE64, "").has("result"));
    proxy.nowNs = 60_000_000_000L;
    proxy.methods.probe();
    assertEquals(Optional.empty(), proxy.methods.problem());
    assertEquals(List.of(SIMULATE), proxy.upstreamMethods());
  }

  @Test
  void theSimulationsOfABatchOverlapAndItsSubmissionsKeepTheirOrder() {
    int count = 8;
    var started = new CountDownLatch(count);
    proxy.resultAfter(
        SIMULATE,
        "{'value':{'err':null}}",
        () -> {
          started.countDown();
          Await.until("all simulations have started", () -> started.getCount() == 0);
        });
    var batch = new StringJoiner(",", "[", "]");
    for (int retries = 0; retries < count; retries++) {
      batch.add(
          "{'id':1,'method':'sendTransaction','params':['%s',{'encoding':'base64','maxRetries':%d}]}"
              .formatted(BASE64, retries));
    }
    var _ = proxy.calls.dispatch(json(batch.toString()).toString());
    assertEquals(
        IntStream.range(0, count).boxed().toList(),
        proxy.submitted.stream().map(each -> each.retries().orElseThrow()).toList());
  }

  @Test
  void repeatedTimeoutsOfThePreflightCheckAreNoIdleTime() {
    List<Boolean> isHealthy = new CopyOnWriteArrayList<>();
    proxy.failAfter(
        SIMULATE,
        () -> {
          proxy.nowNs = (isHealthy.size() + 1) * 12_000_000_000L;
          isHealthy.add(proxy.methods.problem().isEmpty());
        });
    for (int i = 0; i < 4; i++) {
      var _ = refusal(send(BASE64, ""));
    }
    assertEquals(List.of(true, true, false, false), isHealthy);
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "{}", "{'value':null}", "{'value':{'logs':[]}}"})
  void aSimulationWithoutAResultIsAnError(String result) {
    proxy.result(SIMULATE, result);
    assertEquals(
        json("{'code':-32603,'message':'not sent: the preflight simulation returned no result'}"),
        refusal(send(BASE64, "")));
  }

  @Test
  void anUpstreamNodeThatCannotSimulateIsAnError() {
    proxy.reset();
    assertEquals(
        "not sent: the upstream RPC node has no simulateTransaction for the preflight check",
        refusal(send(BASE64, "")).path("message").asText());
  }

  @Test
  void returnsNoSignatureIfTheSenderRefuses() {
    proxy.submitResult = new SubmitResult.Refused("no leader is known");
    assertEquals(
        json(
            "{'code':-32005,'message':'not sent: no leader is known','data':{'numSlotsBehind':null}}"),
        send(BASE64, "").path("error"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "['%s',{'encoding':'base64','newOption':1}]",
        "['%s',{'encoding':'base64','skipPreflight':null}]",
        "['%s',{'encoding':'base64','skipPreflight':'true'}]",
        "['%s',{'encoding':'base64','preflightCommitment':'recent'}]",
        "['%s',{'encoding':'base64','maxRetries':-1}]",
        "['%s',{'encoding':'base64','maxRetries':1.5}]",
        "['%s',{'encoding':'base64','minContextSlot':18446744073709551616}]",
        "['%s',{'encoding':'base64'},1]",
        "['%s',{'encoding':'json'}]",
        "['%s',{'encoding':1}]",
        "['%s','base64']",
        "['%s!',{'encoding':'base64'}]",
        "['AAAA',{'encoding':'base64'}]",
        "['0OIl']",
        "[null]",
        "[7]",
        "[]",
        "{'transaction':'%s'}"
      })
  void forwardsWhatItDoesNotRecognizeUnlessLeadersAreRestricted(String template) {
    String params = template.formatted(BASE64);
    assertEquals(
        -32602,
        refusal(proxy.calls.call("sendTransaction", params)).path("code").asInt(),
        "the upstream node has no sendTransaction");

    proxy.reset();
    proxy.result("sendTransaction", "'upstream'");
    assertEquals("upstream", proxy.calls.call("sendTransaction", params).path("result").asText());
    assertEquals(json(params), proxy.upstreamRequests.getFirst().path("params"));

    proxy.restrictsLeaders = true;
    assertEquals(-32602, refusal(proxy.calls.call("sendTransaction", params)).path("code").asInt());
    assertEquals(List.of("sendTransaction"), proxy.upstreamMethods());
  }

  @Test
  void aLeaderListAlsoStopsAProvidersOtherSendingMethods() {
    proxy.result("sendBundle", "'id'");
    assertEquals("id", proxy.calls.call("sendBundle", "[]").path("result").asText());
    proxy.restrictsLeaders = true;
    assertEquals(-32602, refusal(proxy.calls.call("sendBundle", "[]")).path("code").asInt());
    assertEquals(List.of("sendBundle"), proxy.upstreamMethods());
  }
}
