package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.path.Timer;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.leader.LeaderContact;
import org.vexor.tpu.leader.LeaderProblem;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotSource;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendAttempt;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.SimulatedSessions;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// The base class for tests of [SendTransactionService]. It runs the service and its real retry
/// loop on a manual clock, against a mock RPC node that the tests control through the fields of
/// this class. No leader is reachable, so an attempt counts as sent when it is queued.
abstract class SendTransactionFixture {
  static final JsonMapper JSON = new JsonMapper();
  static final long SLOT_NS = SlotClock.DEFAULT_SLOT_NS;
  private static final InetSocketAddress OTHER_ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);
  static final int POOL_SIZE = 400;
  static final Pubkey PAYER = Pubkey.of(new byte[Pubkey.LENGTH]);
  static final String EXECUTION_ERROR = "{\"InstructionError\":[0,{\"Custom\":6001}]}";

  private final PriorityQueue<ScheduledTask> timerTasks =
      new PriorityQueue<>(Comparator.comparingLong(ScheduledTask::atNs));
  final Map<Signature, List<Long>> sentInSlots = new HashMap<>();

  /// The history events of all transactions, except `QUEUED` and `LOST`.
  final List<Step> steps = new ArrayList<>();

  final List<TransactionStory> settled = new ArrayList<>();
  final List<String> requestedMethods = new ArrayList<>();

  /// The statuses that the RPC node returns for any status request.
  final Map<Signature, Map<String, Object>> recentStatuses = new HashMap<>();

  /// The statuses that the RPC node returns only when asked to search its transaction history.
  final Map<Signature, Map<String, Object>> archivedStatuses = new HashMap<>();

  Predicate<Hash> isBlockhashValid = blockhash -> !blockhash.equals(hash(0));
  boolean rpcHasHistory = true;
  boolean isRpcDown;

  /// A search of the history for more signatures times out.
  int maxSearchSize = Integer.MAX_VALUE;

  /// A status request for more signatures fails with "invalid params".
  int maxSignatures = 256;

  long payerBalance = 1;
  long rpcLagSlots;

  /// A method that the provider routes to a node without [#rpcLagSlots].
  String currentMethod = "";

  SlotSource slotSource = SlotSource.SHREDS;

  /// The difference between the RPC node's slot and its block height.
  long skippedSlots;

  long slot = 1_000;
  long nowNs = Duration.ofDays(30).toNanos();
  private int transactionCount;

  /// The error of a search of the transaction history, if [#rpcHasHistory] is false. The default is
  /// "transaction history is not available".
  int historyErrorCode = -32011;

  /// A method that fails with [#historyErrorCode].
  String failingMethod = "";

  boolean isNonceUsed;
  boolean hasAccountData = true;
  long finalityLagSlots;

  /// The bytes of the latest attempt of each transaction.
  final Map<Signature, byte[]> sentBytes = new HashMap<>();

  final ClusterRpc rpc =
      new ClusterRpc(
          RpcClient.inProcess(
              RpcUrl.parse("localhost"), this::respond, () -> Instant.ofEpochSecond(0, nowNs)));
  final List<String> log = new ArrayList<>();
  final List<LeaderProblem> ownTroubles = new ArrayList<>();
  boolean isLeaderInGossip = true;
  long newestShredSlot = -1;

  /// If present, it receives the attempts instead of the sender.
  Optional<Consumer<SendAttempt>> interceptor = Optional.empty();

  private Optional<SimulatedSessions> sessions = Optional.empty();
  private Signature queuedSignature = Signature.of(new byte[Signature.LENGTH]);
  final SendDriver driver;
  final SlotClock clock;
  final SendTransactionService service;

  private record ScheduledTask(long atNs, Runnable action) {}

  SendTransactionFixture() {
    this(TransactionPool.Evidence.RPC, SendOptions.DEFAULT);
  }

  SendTransactionFixture(TransactionPool.Evidence evidence, SendOptions rules) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    var node =
        new ClusterSources.Rpc(
            rpc, Epochs.PUBLIC_CLUSTERS, troubles -> troubles.addAll(ownTroubles), log::add);
    boolean hasRpc = evidence != TransactionPool.Evidence.BLOCKS;
    var cluster =
        new ClusterSources(
            () -> nowNs,
            leaderSlot -> Optional.of(leaderOf(leaderSlot)),
            leader ->
                Optional.of(
                        new LeaderContact(
                            leader,
                            Optional.of(leader.equals(PAYER) ? address : OTHER_ADDRESS),
                            Optional.empty(),
                            Optional.empty()))
                    .filter(_ -> isLeaderInGossip),
            () -> newestShredSlot,
            evidence != TransactionPool.Evidence.RPC,
            hasRpc ? Optional.of(node) : Optional.empty(),
            hasRpc ? Optional.empty() : Optional.of(() -> List.of(new TpuTarget(PAYER, address))));
    var listener =
        new HistoryListener() {
          @Override
          public void step(Signature signature, Step step, String detail) {
            onStep(signature, step);
          }

          @Override
          public void settled(TransactionStory story, Optional<Pubkey> leader) {
            settled.add(story);
          }
        };
    driver = new SendDriver(cluster, this::startSender, rules, listener, POOL_SIZE);
    clock = driver.clock();
    service = driver.service();
    advanceSlots(1);
  }

  /// With a long timeout, attempts stay queued until a test calls [#acknowledgeAll].
  Duration unreachableTimeout() {
    return Duration.ZERO;
  }

  /// Lets the planned leaders take and acknowledge their queued attempts.
  void acknowledgeAll(Consumer<Signature> receiver) {
    for (TpuTarget leader : PlannedTargets.of(service.plan().targets())) {
      sessions.orElseThrow().send(leader, Integer.MAX_VALUE, receiver);
    }
  }

  Pubkey leaderOf(long leaderSlot) {
    return PAYER;
  }

  private TransactionSender startSender(SenderOptions options) {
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
    QuicSender sender =
        QuicSender.start(
            _ -> new CompletableFuture<>(),
            options.withUnreachableTimeout(unreachableTimeout()),
            timer,
            new SplittableRandom(1),
            CacheObserver.NONE);
    sessions = Optional.of(new SimulatedSessions(sender));
    return (TransactionSender)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {TransactionSender.class},
            (_, method, arguments) -> {
              if (arguments != null && arguments[0] instanceof SendAttempt attempt) {
                sentBytes.put(queuedSignature, attempt.bytes());
                if (interceptor.isPresent()) {
                  interceptor.get().accept(attempt);
                  return null;
                }
              }
              return method.invoke(sender, arguments);
            });
  }

  private void onStep(Signature signature, Step step) {
    if (step == Step.QUEUED) {
      queuedSignature = signature;
      sentInSlots.computeIfAbsent(signature, _ -> new ArrayList<>()).add(slot);
    } else if (step != Step.LOST) {
      steps.add(step);
    }
  }

  private JsonNode respond(String method, JsonNode params) throws RpcException {
    requestedMethods.add(method);
    long rpcSlot = method.equals(currentMethod) ? slot : slot - rpcLagSlots;
    boolean searchesHistory = params.path(1).path("searchTransactionHistory").asBoolean();
    if (isRpcDown || (searchesHistory && !rpcHasHistory)) {
      throw new RpcException("refused", isRpcDown ? RpcException.NO_RESPONSE : historyErrorCode);
    }
    if (searchesHistory && params.path(0).size() > maxSearchSize) {
      throw new RpcException("timeout", historyErrorCode);
    }
    if (method.equals("getSignatureStatuses") && params.path(0).size() > maxSignatures) {
      throw new RpcException("too many signatures", -32602);
    }
    if (method.equals(failingMethod) || method.equals("getMultipleAccounts")) {
      throw new RpcException("failed", historyErrorCode);
    }
    if (method.equals("getEpochInfo")) {
      return JSON.valueToTree(
          Map.of("absoluteSlot", rpcSlot, "blockHeight", rpcSlot - skippedSlots));
    }
    if (params.path(0).path("commitment").asText().equals("finalized")) {
      return JSON.valueToTree(rpcSlot - finalityLagSlots);
    }
    if (method.equals("getSlot") || method.equals("getClusterNodes")) {
      var leader = Map.of("pubkey", PAYER.toString(), "tpuQuic", "127.0.0.1:1");
      return JSON.valueToTree(method.equals("getSlot") ? rpcSlot : List.of(leader));
    }
    Object value =
        switch (method) {
          case "isBlockhashValid" ->
              isBlockhashValid.test(Hash.fromBase58(params.path(0).asText()));
          case "getAccountInfo" ->
              hasAccountData ? Map.of("data", List.of(nonceAccount())) : Map.of();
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

  /// An initialized nonce account that holds the nonce `hash(0)` until it is used.
  private String nonceAccount() {
    var data = ByteBuffer.allocate(80).put(4, (byte) 1).put(40, hash(isNonceUsed ? 1 : 0).bytes());
    return Base64.getEncoder().encodeToString(data.array());
  }

  /// Advances the clock slot by slot. In each slot, runs the service, its due timer tasks and one
  /// RPC poll.
  void advanceSlots(int slots) {
    for (int i = 0; i < slots; i++) {
      slot++;
      boolean _ = clock.observe(slotSource, slot, nowNs + SLOT_NS);
      run(SLOT_NS);
    }
  }

  /// Like [#advanceSlots], and reports each slot's block, which is empty and builds on the last.
  void advanceBlocks(int blocks) {
    for (int i = 0; i < blocks; i++) {
      service.onBlock(slot + 1, slot, List.of());
      advanceSlots(1);
    }
  }

  /// Lets time pass without a new slot. Unless it is down, the RPC node reports the last one.
  void stall(Duration duration) {
    long stepNs = Math.max(SLOT_NS, duration.toNanos() / 2_000);
    for (long endNs = nowNs + duration.toNanos(); nowNs < endNs; ) {
      if (!isRpcDown) {
        boolean _ = clock.observe(SlotSource.RPC, slot, nowNs + stepNs);
      }
      run(stepNs);
    }
  }

  private void run(long durationNs) {
    nowNs += durationNs;
    service.doWork();
    while (timerTasks.element().atNs() <= nowNs) {
      timerTasks.remove().action().run();
    }
    try {
      service.poll();
    } catch (RpcException e) {
      assertTrue(isRpcDown || e.code() == historyErrorCode, e.toString());
    }
  }

  /// Returns how often the transaction is sent while `action` runs.
  int sendsDuring(Signature signature, Runnable action) {
    int before = sendSlots(signature).size();
    action.run();
    return sendSlots(signature).size() - before;
  }

  /// Returns the transaction's outcome, or null if it has none yet.
  @Nullable TransactionOutcome outcome(Signature signature) {
    return service.outcome(signature).getNow(null);
  }

  /// Returns the counters of endings that are not zero.
  Map<EndReason, Long> endings() {
    Map<EndReason, Long> endings = new EnumMap<>(service.endCounts());
    endings.values().removeIf(count -> count == 0);
    return endings;
  }

  /// Returns a request for a durable-nonce transaction without an expected last slot.
  SendRequest newNonceRequest() {
    Signature signature = newRequest().signature();
    var advanceNonce =
        new Instruction(
            Pubkey.ZERO,
            List.of(AccountMeta.writable(Pubkey.of(hash(7).bytes()))),
            Octets.of(new byte[] {4, 0, 0, 0}));
    var message =
        new MessageBuilder(Pubkey.of(hash(8).bytes())).add(advanceNonce).buildLegacy(hash(0));
    return SendRequest.of(
        signature,
        new Transaction(List.of(signature), message).toByteArray(),
        SendRequest.NO_LIMIT);
  }

  static Hash hash(int number) {
    return Hash.of(ByteBuffer.allocate(Hash.LENGTH).putInt(number).array());
  }

  /// Returns a request for a new transaction. The nth transaction uses `hash(n)` as its blockhash.
  SendRequest newRequest() {
    return newRequest(PAYER);
  }

  SendRequest newRequest(Pubkey payer) {
    transactionCount++;
    var signature =
        Signature.of(
            ByteBuffer.allocate(64).put((byte) transactionCount).putInt(transactionCount).array());
    var message =
        new MessageBuilder(payer)
            .add(SystemProgram.transfer(payer, PAYER, 1))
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
