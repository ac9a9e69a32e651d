package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.util.stream.StreamSupport;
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

/// The base class for tests of [SendTransactionService]. It runs the service and its real retry
/// loop on a manual clock, against a mock RPC node that the tests control through the fields of
/// this class. No leader is reachable, so an attempt counts as sent when it is queued.
abstract class SendTransactionFixture {
  static final JsonMapper JSON = new JsonMapper();
  private static final long SLOT_NS = SlotClock.DEFAULT_SLOT_NS;
  static final int POOL_SIZE = 400;
  static final Pubkey PAYER = Pubkey.of(new byte[Pubkey.LENGTH]);
  static final String EXECUTION_ERROR = "{\"InstructionError\":[0,{\"Custom\":6001}]}";

  private final SlotClock clock = new SlotClock(SLOT_NS);
  private final PriorityQueue<ScheduledTask> timerTasks =
      new PriorityQueue<>(Comparator.comparingLong(ScheduledTask::atNs));
  final Map<Signature, List<Long>> sentInSlots = new HashMap<>();

  /// The history events of all transactions, except `QUEUED` and `LOST`.
  final List<Step> steps = new ArrayList<>();

  final List<String> requestedMethods = new ArrayList<>();

  /// The statuses that the RPC node returns for any status request.
  final Map<Signature, Map<String, Object>> recentStatuses = new HashMap<>();

  /// The statuses that the RPC node returns only when asked to search its transaction history.
  final Map<Signature, Map<String, Object>> archivedStatuses = new HashMap<>();

  Predicate<Hash> isBlockhashValid = _ -> true;
  boolean rpcHasHistory = true;
  boolean isRpcDown;
  long payerBalance = 1;
  long rpcLagSlots;

  /// The difference between the RPC node's slot and its block height.
  long skippedSlots;

  long slot = 1_000;
  private long nowNs;
  private int transactionCount;

  final SendTransactionService service =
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
          this::startSender,
          LandingRules.DEFAULT,
          this::onStep,
          POOL_SIZE);

  private record ScheduledTask(long atNs, Runnable action) {}

  SendTransactionFixture() {
    advanceSlots(1);
  }

  private TransactionSender startSender(
      SenderOptions options, LeaderSource leaders, SendListener listener) {
    var timer =
        new Timer() {
          @Override
          public long nowNs() {
            return nowNs;
          }

          @Override
          public void after(Duration delay, Runnable task) {
            timerTasks.add(new ScheduledTask(nowNs + delay.toNanos(), task));
          }
        };
    return QuicSender.start(
        _ -> new CompletableFuture<>(),
        options.withUnreachableTimeout(Duration.ZERO),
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
    requestedMethods.add(method);
    long rpcSlot = slot - rpcLagSlots;
    boolean searchesHistory = params.path(1).path("searchTransactionHistory").asBoolean();
    if (isRpcDown || (searchesHistory && !rpcHasHistory)) {
      // -32011 is the RPC error "transaction history is not available".
      throw new RpcException("refused", isRpcDown ? RpcException.NO_ANSWER : -32011);
    }
    if (method.equals("getEpochInfo")) {
      return JSON.valueToTree(
          Map.of("absoluteSlot", rpcSlot, "blockHeight", rpcSlot - skippedSlots));
    }
    Object value =
        switch (method) {
          case "isBlockhashValid" ->
              isBlockhashValid.test(Hash.fromBase58(params.path(0).asText()));
          case "getBalance" -> payerBalance;
          default ->
              StreamSupport.stream(params.path(0).spliterator(), false)
                  .map(text -> Signature.fromBase58(text.asText()))
                  .map(
                      signature ->
                          recentStatuses.getOrDefault(
                              signature, searchesHistory ? archivedStatuses.get(signature) : null))
                  .toList();
        };
    return JSON.valueToTree(Map.of("context", Map.of("slot", rpcSlot), "value", value));
  }

  /// Advances the clock slot by slot. In each slot, runs the service, its due timer tasks and one
  /// RPC poll.
  void advanceSlots(int slots) {
    for (int i = 0; i < slots; i++) {
      slot++;
      nowNs += SLOT_NS;
      boolean _ = clock.observe(SlotSource.SHREDS, slot, nowNs);
      service.doWork();
      while (timerTasks.element().atNs() <= nowNs) {
        timerTasks.remove().action().run();
      }
      try {
        service.poll();
      } catch (RpcException e) {
        assertTrue(isRpcDown, e.toString());
      }
    }
  }

  static Hash hash(int number) {
    return Hash.of(ByteBuffer.allocate(Hash.LENGTH).putInt(number).array());
  }

  /// Returns a request for a new transaction. The nth transaction uses `hash(n)` as its blockhash.
  SendRequest newRequest() {
    transactionCount++;
    var signature =
        Signature.of(
            ByteBuffer.allocate(64).put((byte) transactionCount).putInt(transactionCount).array());
    var message =
        new MessageBuilder(PAYER)
            .add(SystemProgram.transfer(PAYER, PAYER, 1))
            .buildLegacy(hash(transactionCount));
    return SendRequest.of(
        signature, new Transaction(List.of(signature), message).toByteArray(), slot + 150);
  }

  Signature submit(SendRequest request) {
    assertEquals(Submission.ACCEPTED, service.submit(request));
    return request.signature();
  }

  static Map<String, Object> status(long slot, String commitment) {
    return Map.of("slot", slot, "confirmationStatus", commitment);
  }

  TransactionStory story(Signature signature) {
    return service.history().find(signature).orElseThrow();
  }

  /// Returns the slots in which the transaction was sent.
  List<Long> sendSlots(Signature signature) {
    return sentInSlots.getOrDefault(signature, List.of());
  }
}
