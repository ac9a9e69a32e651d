package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.path.Timer;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.EndReason;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.Submission;
import org.vexor.tpu.leader.LeaderContact;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotSource;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.SimulatedSessions;
import org.vexor.tpu.send.TpuTarget;

/// One run of the sending simulation with a flooding client, determined by a seed. The client's
/// transactions never land, and fill the queues and the smallest retry pool. The leaders take an
/// unstaked sender's 200 attempts a second, and lose the first round of some payments.
final class FloodSimulation implements Timer {
  private static final long STEP_NS = SendingFaults.STEP_NS;
  private static final long SLOT_NS = SlotClock.DEFAULT_SLOT_NS;
  private static final int ATTEMPTS_PER_STEP = 20;
  private static final int POOL_SIZE = 2_048;
  private static final long PAYING_NS = 100 * SLOT_NS;

  /// The retry interval, and the turn of a leader that gets the retry in advance.
  private static final long MAX_LANDING_NS = 2_000_000_000L + 10 * SLOT_NS;

  private static final List<TpuTarget> LEADERS =
      IntStream.range(0, ExecutingChain.LEADERS.size())
          .mapToObj(
              i ->
                  new TpuTarget(
                      ExecutingChain.LEADERS.get(i).publicKey(),
                      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1 + i)))
          .toList();

  private final SplittableRandom random;
  private final ExecutingChain chain;
  private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::atNs));
  private final Map<Pubkey, List<Transaction>> inboxes = new HashMap<>();
  private final Map<Signature, Payment> payments = new LinkedHashMap<>();
  private Optional<SimulatedSessions> sessions = Optional.empty();
  private long nowNs;

  private record Task(long atNs, Runnable action) {}

  private static final class Payment {
    final Transaction transaction;
    final long submittedNs;
    final boolean isLostOnce;
    boolean hasLeft;

    Payment(Transaction transaction, long submittedNs, boolean isLostOnce) {
      this.transaction = transaction;
      this.submittedNs = submittedNs;
      this.isLostOnce = isLostOnce;
    }
  }

  FloodSimulation(long seed) {
    random = new SplittableRandom(seed);
    chain = new ExecutingChain(random.split(), false, 300, () -> 0);
  }

  /// Checks that the first attempt of every payment leaves within a slot, and that it lands.
  ///
  /// @param floodRetries the `maxRetries` of the flood
  void run(int floodRetries) throws RpcException {
    List<Pubkey> bots = newKeys(random.nextInt(1, 9));
    List<Pubkey> wallets = newKeys(3);
    var rpc =
        new ClusterRpc(
            RpcClient.inProcess(
                RpcUrl.parse("localhost"), (method, params) -> chain.call(method, params, slot())));
    var cluster =
        new ClusterSources(
            this::nowNs,
            slot -> Optional.of(ExecutingChain.leader(slot).publicKey()),
            FloodSimulation::contactOf,
            () -> -1,
            false,
            Optional.of(new ClusterSources.Rpc(rpc, ExecutingChain.EPOCHS, _ -> {}, _ -> {})),
            Optional.empty());
    var driver =
        new SendDriver(
            cluster, this::createSender, SendOptions.DEFAULT, HistoryListener.NONE, POOL_SIZE);
    try (var service = driver.service()) {
      int floodPerStep = random.nextInt(100, 300);
      for (; nowNs < PAYING_NS + MAX_LANDING_NS + SLOT_NS; nowNs += STEP_NS) {
        advance(service, driver.clock());
        for (int i = random.nextInt(floodPerStep); i > 0; i--) {
          var _ = submit(service, transfer(bots), floodRetries);
        }
        if (nowNs < PAYING_NS && random.nextInt(3) == 0) {
          pay(service, transfer(wallets));
        }
        for (TpuTarget leader : LEADERS) {
          sessions.orElseThrow().send(leader, ATTEMPTS_PER_STEP, each -> onSent(leader, each));
        }
        check();
      }
      assertTrue(
          service.endCounts().getOrDefault(EndReason.SENT_ONCE, 0L) > 0,
          "the flood must fill the retry pool");
    }
  }

  private void advance(SendTransactionService service, SlotClock clock) throws RpcException {
    if (nowNs % SLOT_NS == 0) {
      List<Transaction> inbox = inbox(ExecutingChain.leader(slot()).publicKey());
      var _ = chain.produce(slot(), false, inbox.stream().distinct().toList());
      inbox.clear();
      boolean _ = clock.observe(SlotSource.SHREDS, slot(), nowNs);
      service.poll();
    }
    service.doWork();
    while (tasks.element().atNs() <= nowNs) {
      tasks.remove().action().run();
    }
  }

  private void pay(SendTransactionService service, Transaction transaction) {
    int retries = random.nextInt(4) == 0 ? 0 : SendRequest.ANY;
    payments.put(
        transaction.signatures().getFirst(),
        new Payment(transaction, nowNs, retries > 0 && random.nextBoolean()));
    assertEquals(Submission.ACCEPTED, submit(service, transaction, retries));
  }

  private void onSent(TpuTarget leader, Signature signature) {
    Payment payment = payments.get(signature);
    if (payment != null) {
      payment.hasLeft = true;
      if (!payment.isLostOnce || nowNs - payment.submittedNs > SLOT_NS) {
        inbox(leader.identity()).add(payment.transaction);
      }
    }
  }

  private void check() {
    payments.forEach(
        (signature, payment) -> {
          long ageNs = nowNs - payment.submittedNs;
          assertTrue(
              payment.hasLeft || ageNs + STEP_NS < SLOT_NS,
              () -> "a first attempt has not left within a slot, at slot " + slot());
          assertTrue(
              ageNs != MAX_LANDING_NS || chain.tip().findBlockWith(signature).isPresent(),
              () -> "a payment has not landed by slot " + slot());
        });
  }

  private static Submission submit(
      SendTransactionService service, Transaction transaction, int retries) {
    return service.submitUnawaited(
        SendRequest.of(
                transaction.signatures().getFirst(),
                transaction.toByteArray(),
                SendRequest.NO_LIMIT)
            .withRetries(retries));
  }

  private Transaction transfer(List<Pubkey> feePayers) {
    Pubkey payer = feePayers.get(random.nextInt(feePayers.size()));
    return new Transaction(
        List.of(Signature.of(randomBytes(Signature.LENGTH))),
        new MessageBuilder(payer)
            .add(SystemProgram.transfer(payer, payer, 1))
            .buildLegacy(chain.tip().blockhash()));
  }

  private List<Pubkey> newKeys(int count) {
    return IntStream.range(0, count).mapToObj(_ -> Pubkey.of(randomBytes(Pubkey.LENGTH))).toList();
  }

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private List<Transaction> inbox(Pubkey leader) {
    return inboxes.computeIfAbsent(leader, _ -> new ArrayList<>());
  }

  private static Optional<LeaderContact> contactOf(Pubkey identity) {
    return LEADERS.stream()
        .filter(leader -> leader.identity().equals(identity))
        .findFirst()
        .map(
            leader ->
                new LeaderContact(
                    identity, Optional.of(leader.address()), Optional.empty(), Optional.empty()));
  }

  private QuicSender createSender(SenderOptions options) {
    QuicSender sender =
        QuicSender.start(
            _ -> new CompletableFuture<>(),
            options.withUnreachableTimeout(Duration.ofDays(1)),
            this,
            random.split(),
            CacheObserver.NONE);
    sessions = Optional.of(new SimulatedSessions(sender));
    return sender;
  }

  private long slot() {
    return ExecutingChain.FIRST_SLOT + nowNs / SLOT_NS;
  }

  @Override
  public long nowNs() {
    return nowNs;
  }

  @Override
  public void after(Duration delay, Runnable task) {
    tasks.add(new Task(nowNs + delay.toNanos(), task));
  }
}
