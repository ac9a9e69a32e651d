package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.serve.http.Refusals;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// Tests the JSON-RPC methods and request dispatching against a [FakeSource], without a network.
final class RpcMethodsTest {
  private static final JsonMapper JSON = new JsonMapper();

  private final FakeSource source = new FakeSource();
  private final RpcMethods methods = new RpcMethods(source, "1.2.3");
  private final RpcDispatcher dispatcher = new RpcDispatcher(new Refusals());

  private JsonNode dispatch(String text) throws IOException {
    return JSON.readTree(
        dispatcher.executeToString(text.getBytes(StandardCharsets.UTF_8), methods).orElse("null"));
  }

  private JsonNode call(String method, String params) throws IOException {
    return dispatch(
        "{\"jsonrpc\":\"2.0\",\"id\":7,\"method\":\"%s\",\"params\":%s}".formatted(method, params));
  }

  static Transaction transfer(Hash blockhash) {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), FakeSource.IDENTITY, 5))
            .buildLegacy(blockhash),
        List.of(payer));
  }

  /// Calls `sendTransaction` with base64 encoding.
  ///
  /// @param extraOptions additional JSON members of the options object, each with a leading comma
  private JsonNode send(byte[] transaction, String extraOptions) throws IOException {
    return call(
        "sendTransaction",
        "[\"%s\",{\"encoding\":\"base64\"%s}]"
            .formatted(Base64.getEncoder().encodeToString(transaction), extraOptions));
  }

  @Test
  void acceptsBase58AndBase64() throws IOException {
    Transaction first = transfer(FakeSource.BLOCKHASH);
    Transaction second = transfer(FakeSource.BLOCKHASH);
    Signature signature = first.signatures().getFirst();
    assertEquals(signature.toString(), send(first.toByteArray(), "").path("result").asText());
    assertArrayEquals(first.toByteArray(), source.submitted.get(signature));
    JsonNode response =
        call("sendTransaction", "[\"" + Base58.encode(second.toByteArray()) + "\"]");
    assertEquals(second.signatures().getFirst().toString(), response.path("result").asText());
    assertEquals(7, response.path("id").asInt());
  }

  @Test
  void preflightRejectsInvalidSignaturesAndExpiredBlockhashes() throws IOException {
    byte[] forged = transfer(FakeSource.BLOCKHASH).toByteArray();
    forged[10] ^= 1;
    assertEquals("SignatureFailure", send(forged, "").at("/error/data/err").asText());
    byte[] unknownBlockhash = new byte[Hash.LENGTH];
    unknownBlockhash[0] = 1;
    byte[] expired = transfer(Hash.of(unknownBlockhash)).toByteArray();
    JsonNode response = send(expired, "");
    assertEquals(RpcOutcome.PREFLIGHT_FAILURE, response.at("/error/code").asInt());
    assertEquals("BlockhashNotFound", response.at("/error/data/err").asText());
    assertEquals(0, source.submitted.size());
    assertTrue(
        send(expired, ",\"skipPreflight\":true").has("result"),
        "skipPreflight must bypass the check");
  }

  @Test
  void preflightReportsASimulationFailure() throws IOException {
    source.upstreamResult =
        JSON.readTree(
            "{\"context\":{\"slot\":9},\"value\":{\"err\":{\"InstructionError\":[0,{\"Custom\":1}]},"
                + "\"logs\":[\"Transfer: insufficient lamports 0, need 5\"]}}");
    byte[] transaction = transfer(FakeSource.BLOCKHASH).toByteArray();
    JsonNode error = send(transaction, "").path("error");
    assertEquals(RpcOutcome.PREFLIGHT_FAILURE, error.path("code").asInt());
    assertEquals(
        "Transaction simulation failed: Error processing Instruction 0: custom program error: 0x1",
        error.path("message").asText());
    assertEquals(1, error.at("/data/logs").size());
    assertTrue(
        send(transaction, ",\"skipPreflight\":true").has("result"),
        "skipPreflight must bypass the check");
  }

  @Test
  void reportsMalformedAndUnsendableTransactions() throws IOException {
    assertEquals(RpcOutcome.INVALID_PARAMS, send(new byte[200], "").at("/error/code").asInt());
    assertEquals(RpcOutcome.INVALID_PARAMS, send(new byte[5_000], "").at("/error/code").asInt());
    assertEquals(
        RpcOutcome.INVALID_PARAMS, call("sendTransaction", "[7]").at("/error/code").asInt());
    assertEquals(
        RpcOutcome.INVALID_PARAMS, call("sendTransaction", "[\"0OIl\"]").at("/error/code").asInt());
    source.submitResult = new SubmitResult.Refused("no leader is known");
    JsonNode errorResponse = send(transfer(FakeSource.BLOCKHASH).toByteArray(), "");
    assertTrue(errorResponse.at("/error/message").asText().contains("no leader is known"));
  }

  @Test
  void reportsSignatureStatuses() throws IOException {
    Signature landed = transfer(FakeSource.BLOCKHASH).signatures().getFirst();
    Signature failed = transfer(FakeSource.BLOCKHASH).signatures().getFirst();
    Signature unknown = transfer(FakeSource.BLOCKHASH).signatures().getFirst();
    source.statusBySignature.put(
        landed, new TransactionStatus(9, Commitment.FINALIZED, 31, Optional.empty()));
    source.statusBySignature.put(
        failed,
        new TransactionStatus(
            38, Commitment.CONFIRMED, 2, Optional.of("{\"InstructionError\":[0,{\"Custom\":1}]}")));
    JsonNode value =
        call("getSignatureStatuses", "[[\"%s\",\"%s\",\"%s\"]]".formatted(landed, failed, unknown))
            .at("/result/value");
    assertEquals("finalized", value.at("/0/confirmationStatus").asText());
    assertTrue(value.at("/0/confirmations").isNull());
    assertTrue(value.at("/0/err").isNull());
    assertEquals(2, value.at("/1/confirmations").asInt());
    assertEquals(1, value.at("/1/err/InstructionError/1/Custom").asInt());
    assertTrue(value.get(2).isNull());
  }

  @Test
  void servesClusterQueries() throws IOException {
    assertEquals(8, call("getSlot", "[]").path("result").asInt(), "the default must be finalized");
    assertEquals(40, call("getSlot", "[{\"commitment\":\"confirmed\"}]").path("result").asInt());
    assertEquals(
        189, call("getLatestBlockhash", "[]").at("/result/value/lastValidBlockHeight").asInt());
    assertEquals(
        FakeSource.IDENTITY.toString(), call("getSlotLeaders", "[40,4]").at("/result/0").asText());
    assertEquals("1.2.3", call("getVersion", "[]").at("/result/solana-core").asText());
    assertEquals("ok", call("getHealth", "[]").path("result").asText());
    source.unhealthyReason = Optional.of("no shreds for 5 s");
    JsonNode unhealthy = call("getHealth", "[]").path("error");
    assertEquals(RpcOutcome.NODE_UNHEALTHY, unhealthy.path("code").asInt());
    assertTrue(unhealthy.at("/data/numSlotsBehind").isNull(), unhealthy::toString);
    assertEquals(
        RpcOutcome.INVALID_PARAMS,
        call("getSlot", "[{\"commitment\":\"soon\"}]").at("/error/code").asInt());
    assertEquals(RpcOutcome.METHOD_NOT_FOUND, call("getBalance", "[]").at("/error/code").asInt());
  }

  @Test
  void keepsBatchOrderAndIgnoresNotifications() throws IOException {
    JsonNode responses =
        dispatch(
            "[{\"jsonrpc\":\"2.0\",\"id\":\"a\",\"method\":\"getSlot\"},"
                + "{\"jsonrpc\":\"2.0\",\"method\":\"getSlot\"},{\"id\":2},"
                + "{\"jsonrpc\":\"2.0\",\"id\":3,\"method\":\"getHealth\"}]");
    assertEquals(3, responses.size());
    assertEquals("a", responses.at("/0/id").asText());
    assertEquals(RpcOutcome.INVALID_REQUEST, responses.at("/1/error/code").asInt());
    assertEquals("ok", responses.at("/2/result").asText());
    assertTrue(dispatch("{\"jsonrpc\":\"2.0\",\"method\":\"getSlot\"}").isNull());
  }

  @Test
  void rejectsInvalidBatchSizesAndMalformedJson() throws IOException {
    String fullBatch = "{\"id\":1,\"method\":\"getSlot\"},".repeat(RpcDispatcher.MAX_BATCH_SIZE);
    assertEquals(
        RpcOutcome.INVALID_REQUEST,
        dispatch("[" + fullBatch + "{\"id\":1,\"method\":\"getSlot\"}]").at("/error/code").asInt());
    assertEquals(RpcOutcome.PARSE_ERROR, dispatch("[".repeat(10_000)).at("/error/code").asInt());
    assertEquals(RpcOutcome.PARSE_ERROR, dispatch("{} {}").at("/error/code").asInt());
    assertEquals(RpcOutcome.INVALID_REQUEST, dispatch("[]").at("/error/code").asInt());
  }

  @FuzzTest(maxDuration = "10s")
  void dispatchesArbitraryBytesWithoutThrowing(byte[] request) {
    dispatcher.executeToString(request, methods);
  }

  @Test
  void enforcesMinContextSlot() throws IOException {
    for (String params : List.of("[{\"minContextSlot\":9}]", "[\"%s\",{\"minContextSlot\":41}]")) {
      String method = params.startsWith("[{") ? "getLatestBlockhash" : "isBlockhashValid";
      JsonNode error = call(method, params.formatted(FakeSource.BLOCKHASH)).path("error");
      assertEquals(RpcOutcome.MIN_CONTEXT_SLOT_NOT_REACHED, error.path("code").asInt());
      assertTrue(error.at("/data/contextSlot").isIntegralNumber(), error::toString);
    }
    assertEquals(8, call("getSlot", "[{\"minContextSlot\":8}]").path("result").asInt());
  }

  @Test
  void filtersLeaderSchedules() throws IOException {
    String nonLeader = Keypair.generate().publicKey().toString();
    assertEquals(
        0,
        call("getLeaderSchedule", "[{\"identity\":\"" + nonLeader + "\"}]").path("result").size());
    assertEquals(1, call("getLeaderSchedule", "[5]").path("result").size());
    // Slot 863,999 is the last slot of the known schedule, so the second slot has no leader.
    JsonNode error = call("getSlotLeaders", "[863999,2]").path("error");
    assertTrue(error.path("message").asText().contains("epoch 2 is unavailable"), error::toString);
  }

  @Test
  void rejectsSubscriptionsOverHttp() throws IOException {
    source.upstreamResult = JSON.readTree("5");
    assertEquals(
        RpcOutcome.METHOD_NOT_FOUND, call("accountSubscribe", "[]").at("/error/code").asInt());
  }
}
