package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.path.Timer;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.leader.LeaderContact;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotSource;
import org.vexor.tpu.send.LeaderSource;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendListener;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.Submission;
import org.vexor.tpu.send.TransactionSender;

/// The service and the real retry loop, on a manual clock and against a scripted RPC node. No
/// leader is reachable, so an attempt counts as sent when it is queued.
final class SendTransactionServiceTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final long SLOT_NS = SlotClock.DEFAULT_SLOT_NS;
  private static final int POOL_SIZE = 400;
  private static final Pubkey PAYER = Pubkey.of(new byte[Pubkey.LENGTH]);
  private static final String FAILURE = "{\"InstructionError\":[0,{\"Custom\":6001}]}";

  private final SlotClock clock = new SlotClock(SLOT_NS);
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNs));
  private final Map<Signature, List<Long>> sentInSlots = new HashMap<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<String> requests = new ArrayList<>();
  private final Map<Signature, Map<String, Object>> recent = new HashMap<>();
  private final Map<Signature, Map<String, Object>> archive = new HashMap<>();
  private Predicate<Hash> isValid = _ -> true;
  private boolean hasHistory = true;
  private boolean isDown;
  private long balance = 1;
  private long lagSlots;
  private long skippedSlots;
  private long slot = 1_000;
  private long nowNs;
  private int transactions;

  private final SendTransactionService service =
      new SendTransactionService(
          new SendTransactionService.Cluster(
              new ClusterRpc(RpcClient.inProcess(RpcUrl.parse("localhost"), this::respond)),
              clock,
              _ -> Optional.of(PAYER),
              leader ->
                  Optional.of(
                      new LeaderContact(
                          leader,
                          Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)),
                          Optional.empty(),
                          Optional.empty())),
              () -> nowNs,
              false),
          this::sender,
          LandingRules.DEFAULT,
          this::onStep,
          POOL_SIZE);

  private record Task(long atNs, Runnable action) {}

  SendTransactionServiceTest() {
    pass(1);
  }

  private TransactionSender sender(
      SenderOptions options, LeaderSource leaders, SendListener listener) {
    var timer =
        new Timer() {
          @Override
          public long nowNs() {
            return nowNs;
          }

          @Override
          public void after(Duration delay, Runnable task) {
            tasks.add(new Task(nowNs + delay.toNanos(), task));
          }
        };
    return QuicSender.start(
        _ -> new CompletableFuture<>(),
        options.withPatience(Duration.ZERO),
        leaders,
        listener,
        timer,
        new SplittableRandom(1),
        CacheObserver.NONE);
  }

  private void onStep(Signature signature, Step step, String detail) {
    if (step == Step.QUEUED) {
      sentInSlots.computeIfAbsent(signature, _ -> new ArrayList<>()).add(slot);
    } else if (step != Step.LOST) {
      steps.add(step);
    }
  }

  private JsonNode respond(String method, JsonNode params) throws RpcException {
    requests.add(method);
    long at = slot - lagSlots;
    boolean searches = params.path(1).path("searchTransactionHistory").asBoolean();
    if (isDown || (searches && !hasHistory)) {
      throw new RpcException("refused", isDown ? RpcException.NO_ANSWER : -32011);
    }
    if (method.equals("getEpochInfo")) {
      return JSON.valueToTree(Map.of("absoluteSlot", at, "blockHeight", at - skippedSlots));
    }
    Object value =
        switch (method) {
          case "isBlockhashValid" -> isValid.test(Hash.fromBase58(params.path(0).asText()));
          case "getBalance" -> balance;
          default ->
              StreamSupport.stream(params.path(0).spliterator(), false)
                  .map(text -> Signature.fromBase58(text.asText()))
                  .map(each -> recent.getOrDefault(each, searches ? archive.get(each) : null))
                  .toList();
        };
    return JSON.valueToTree(Map.of("context", Map.of("slot", at), "value", value));
  }

  private void pass(int slots) {
    for (int i = 0; i < slots; i++) {
      slot++;
      nowNs += SLOT_NS;
      boolean _ = clock.observe(SlotSource.SHREDS, slot, nowNs);
      service.doWork();
      while (tasks.element().atNs() <= nowNs) {
        tasks.remove().action().run();
      }
      try {
        service.poll();
      } catch (RpcException e) {
        assertTrue(isDown, e.toString());
      }
    }
  }

  private static Hash hash(int number) {
    return Hash.of(ByteBuffer.allocate(Hash.LENGTH).putInt(number).array());
  }

  /// Each transaction has its own blockhash, `hash(n)` for the nth.
  private SendRequest request() {
    transactions++;
    var signature =
        Signature.of(ByteBuffer.allocate(64).put((byte) transactions).putInt(transactions).array());
    var message =
        new MessageBuilder(PAYER)
            .add(SystemProgram.transfer(PAYER, PAYER, 1))
            .buildLegacy(hash(transactions));
    return SendRequest.of(
        signature, new Transaction(List.of(signature), message).toByteArray(), slot + 150);
  }

  private Signature submit(SendRequest request) {
    assertEquals(Submission.ACCEPTED, service.submit(request));
    return request.signature();
  }

  private static Map<String, Object> status(long slot, String commitment) {
    return Map.of("slot", slot, "confirmationStatus", commitment);
  }

  private TransactionStory story(Signature signature) {
    return service.history().find(signature).orElseThrow();
  }

  private List<Long> sent(Signature signature) {
    return sentInSlots.getOrDefault(signature, List.of());
  }

  @Test
  void tracksAnIncludedTransactionUntilItIsFinalized() {
    Signature one = submit(request());
    recent.put(one, status(slot, "processed"));
    pass(20);
    assertEquals(1, service.open());
    recent.put(one, status(slot - 20, "confirmed"));
    pass(1);
    assertEquals(0, service.open());
    recent.put(one, status(slot - 21, "finalized"));
    pass(5);
    assertEquals(List.of(Step.ACCEPTED, Step.SEEN, Step.CONFIRMED, Step.FINALIZED), steps);
    assertEquals(1, sent(one).size());
    assertFalse(service.isTracked(one));
  }

  @Test
  void aReceivedBlockPausesRetriesButHasNoResult() throws Exception {
    lagSlots = 30;
    Signature one = submit(request());
    long included = slot;
    service.onBlock(included, List.of(one));
    pass(20);
    assertEquals(1, sent(one).size());
    assertEquals(1, service.open());
    assertEquals(List.of(Optional.empty()), service.statuses(List.of(one), false).each());
    recent.put(
        one,
        Map.of("slot", included, "confirmationStatus", "confirmed", "err", JSON.readTree(FAILURE)));
    pass(1);
    assertEquals(Optional.of(FAILURE), story(one).seen().orElseThrow().error());
    assertEquals(0, service.open());
  }

  @Test
  void resendsWhenTheRpcNodeHasPassedADroppedFork() {
    Signature one = submit(request());
    recent.put(one, status(slot, "processed"));
    pass(1);
    recent.clear();
    lagSlots = 10;
    pass(5);
    assertEquals(Stage.SEEN, story(one).stage(), "a lagging node has not reached the block");
    lagSlots = 0;
    pass(1);
    assertEquals(Step.DROPPED, steps.getLast());
    assertEquals(2, sent(one).size());
  }

  @Test
  void theFinalizedChainOverridesAnRpcNodeOnADeadFork() {
    Signature one = submit(request());
    long dead = slot;
    recent.put(one, status(dead, "processed"));
    pass(2);
    service.onFinalized(dead + 1, dead - 1);
    assertEquals(2, sent(one).size());
    pass(2);
    assertEquals(Optional.empty(), story(one).seen());
    assertEquals(Optional.empty(), service.cachedStatus(one));
  }

  @Test
  void aConfirmedTransactionIsNotDroppedAfterAFailover() {
    Signature one = submit(request());
    recent.put(one, status(slot, "confirmed"));
    pass(1);
    recent.clear();
    pass(20);
    assertEquals("confirmed", story(one).commitment());
  }

  @Test
  void expiresManyBlockhashesByBlockHeightInOnePass() {
    List<Signature> all = Stream.generate(() -> submit(request())).limit(POOL_SIZE).toList();
    long submitted = slot;
    pass(150);
    assertEquals(POOL_SIZE, service.open());
    pass(12);
    for (Signature each : all) {
      assertEquals(Stage.EXPIRED, story(each).stage());
      assertTrue(sent(each).size() > 15 && sent(each).getLast() <= submitted + 150);
    }
  }

  @Test
  void skippedSlotsExtendTheRetries() {
    Signature one = submit(request());
    long submitted = slot;
    for (int i = 0; i < 90; i++) {
      pass(2);
      skippedSlots++;
    }
    assertTrue(sent(one).getLast() > submitted + 170);
    assertEquals(1, service.open());
  }

  @Test
  void aKnownBlockhashEndsRetriesOnTimeDuringAnOutage() {
    service.onBlockhash(slot - 100, hash(1));
    long lastValid = slot + 50;
    isDown = true;
    Signature one = submit(request());
    pass(100);
    assertTrue(sent(one).size() > 5 && sent(one).getLast() <= lastValid, sent(one).toString());
    assertEquals(1, service.open(), "only an RPC node can prove that it did not land");
  }

  @Test
  void aResubmissionIsSentAfterTheRetriesHaveEnded() {
    service.onBlockhash(slot - 150, hash(1));
    SendRequest request = request();
    Signature one = submit(request);
    pass(20);
    assertEquals(1, sent(one).size());
    assertEquals(Submission.DUPLICATE, service.submit(request));
    assertEquals(2, sent(one).size());
  }

  @Test
  void aLaggingNodeCannotExpireABlockhashThatItHasNotReached() {
    lagSlots = 60;
    isValid = _ -> false;
    Signature one = submit(request());
    pass(55);
    assertEquals(1, service.open());
    pass(15);
    assertEquals(Stage.EXPIRED, story(one).stage());
  }

  @Test
  void aTransactionThatLandedLongAgoIsNotExpired() {
    isValid = _ -> false;
    Signature one = submit(request());
    archive.put(one, status(5, "finalized"));
    pass(20);
    assertEquals("finalized", story(one).commitment());
  }

  @Test
  void anExpiryNamesAnUnfundedPayerAndAMissingHistory() {
    isValid = _ -> false;
    balance = 0;
    hasHistory = false;
    Signature one = submit(request());
    pass(20);
    assertEquals(
        "EXPIRED: its blockhash expired; the RPC node has no transaction history, and found it in"
            + " no recent block; its fee payer "
            + PAYER
            + " has no lamports",
        story(one).reason());
  }

  @Test
  void aLongOutageEndsATransactionAsUnknown() {
    isDown = true;
    Signature one = submit(request());
    pass(239);
    assertEquals(1, service.open());
    pass(2);
    assertEquals(Stage.ENDED, story(one).stage());
    assertTrue(story(one).reason().startsWith("UNKNOWN"));
  }

  @Test
  void aFullPoolStillSendsEachTransactionOnce() {
    for (int i = 0; i < POOL_SIZE; i++) {
      submit(request().withRetries(0));
    }
    pass(2);
    List<Signature> retried =
        Stream.generate(() -> submit(request())).limit(POOL_SIZE / 2).toList();
    SendRequest overflow = request();
    submit(overflow);
    pass(20);
    assertTrue(retried.stream().allMatch(each -> sent(each).size() > 1));
    assertEquals(1, sent(overflow.signature()).size());
    assertEquals(1, service.poolOverflows());
    submit(overflow);
    assertEquals(2, sent(overflow.signature()).size());
  }

  @Test
  void clientsShareTheStatusRequestsOfTheRetryLoop() throws RpcException {
    Signature one = submit(request());
    pass(1);
    assertEquals(slot, service.statuses(List.of(one, one), false).slot());
    assertEquals(List.of("getSignatureStatuses"), requests);
  }

  @Test
  void closingEndsEveryTransaction() {
    Signature one = submit(request());
    service.close();
    assertEquals(Stage.ENDED, story(one).stage());
    assertEquals(0, service.open());
    assertEquals(Submission.CLOSED, service.submit(request()));
  }
}
