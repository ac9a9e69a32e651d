package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.cluster.LeaderSchedule;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.history.Attempt;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.leader.FanOut;
import org.vexor.tpu.leader.LeaderContact;
import org.vexor.tpu.leader.LeaderScheduleCache;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotSource;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Tests the delivery of pending transactions when a leader stops or changes its address, and when
/// the epoch changes. The slot clock is set manually, and the QUIC connections run over loopback.
final class LeaderChangesTest {
  private static final long SLOT_NS = 400_000_000L;
  private static final Epochs EPOCHS = new Epochs(64, false);

  /// Sends only to the current leader, so that a transaction arriving at another leader proves that
  /// the client followed the change.
  private static final FanOut CURRENT_LEADER_ONLY = new FanOut(1, 0, 0);

  private final TpuLab lab = new TpuLab();
  private final Keypair firstLeader = Keypair.generate();
  private final Keypair secondLeader = Keypair.generate();
  private final Map<Pubkey, TpuLab.Received> received = new ConcurrentHashMap<>();
  private final Map<Pubkey, LeaderContact> contacts = new ConcurrentHashMap<>();
  private final AtomicLong nowNs = new AtomicLong();
  private final LeaderScheduleCache scheduleCache = new LeaderScheduleCache(EPOCHS);
  private final SendDriver driver =
      lab.driver(
          SendOptions.DEFAULT.withFanOut(CURRENT_LEADER_ONLY),
          nowNs::get,
          scheduleCache::leader,
          key -> Optional.ofNullable(contacts.get(key)),
          Optional.empty());
  private final SlotClock clock = driver.clock();
  private final SendTransactionService service = driver.service();
  private final TransactionHistory history = service.history();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  /// Lets the retry interval pass, and reports a new slot.
  private void retryIn(long slot) {
    nowNs.addAndGet(4 * SLOT_NS);
    setSlot(slot);
    service.doWork();
  }

  private TpuServer startServer(Keypair leader) {
    TpuServer server =
        TpuServer.start(
            lab.loops(),
            TpuLab.anyPort(),
            1,
            leader,
            ServerLimits.DEFAULT,
            Stakes.NONE,
            received.computeIfAbsent(leader.publicKey(), _ -> new TpuLab.Received()));
    contacts.put(
        leader.publicKey(),
        new LeaderContact(
            leader.publicKey(),
            Optional.of(server.localAddress()),
            Optional.empty(),
            Optional.empty()));
    return server;
  }

  /// Adds a schedule in which the two leaders alternate by window.
  private void addSchedule(long epoch, Keypair evenWindowLeader, Keypair oddWindowLeader) {
    List<Pubkey> leaders = new ArrayList<>();
    for (int slot = 0; slot < 64; slot++) {
      boolean isEvenWindow = slot / Epochs.LEADER_WINDOW_SLOTS % 2 == 0;
      leaders.add((isEvenWindow ? evenWindowLeader : oddWindowLeader).publicKey());
    }
    scheduleCache.add(LeaderSchedule.of(EPOCHS.firstSlot(epoch), leaders));
  }

  private void setSlot(long slot) {
    boolean _ = clock.observe(SlotSource.RPC, slot, nowNs.addAndGet(SLOT_NS));
  }

  private Signature submit() {
    SendRequest request = lab.transfer().request();
    assertEquals(Submission.ACCEPTED, service.submit(request));
    return request.signature();
  }

  private void awaitArrival(Signature signature, Keypair leader) {
    TpuLab.await(
        "the arrival of the transaction at the leader",
        () ->
            received.containsKey(leader.publicKey())
                && received.get(leader.publicKey()).transactions.containsKey(signature));
  }

  private void reportLanded(Signature signature, long slot) {
    service.onBlock(slot, List.of(signature));
  }

  @Test
  void resendsToTheNextLeaderWhenTheCurrentOneStops() {
    TpuServer firstServer = startServer(firstLeader);
    TpuServer secondServer = startServer(secondLeader);
    addSchedule(0, firstLeader, secondLeader);
    setSlot(8);
    awaitArrival(submit(), firstLeader);
    firstServer.close();
    Signature pendingSignature = submit();
    setSlot(9);
    assertEquals(
        0,
        secondServer.connections(),
        "the second leader must get no connection before its window");
    retryIn(12);
    awaitArrival(pendingSignature, secondLeader);
    reportLanded(pendingSignature, 12);
    List<Attempt> attempts = history.find(pendingSignature).orElseThrow().attempts();
    assertEquals(firstLeader.publicKey(), attempts.getFirst().target().identity());
    assertEquals(Stage.SEEN, history.find(pendingSignature).orElseThrow().stage());
  }

  @Test
  void aPendingTransactionFollowsALeaderToItsNewAddress() {
    TpuServer oldServer = startServer(firstLeader);
    startServer(secondLeader);
    addSchedule(0, firstLeader, secondLeader);
    setSlot(8);
    awaitArrival(submit(), firstLeader);
    oldServer.close();
    Signature pendingSignature = submit();
    TpuServer newServer = startServer(firstLeader);
    retryIn(9);
    awaitArrival(pendingSignature, firstLeader);
    assertEquals(1, newServer.connections());
    reportLanded(pendingSignature, 9);
    assertEquals(
        newServer.localAddress(),
        history.find(pendingSignature).orElseThrow().attempts().getLast().target().address());
  }

  @Test
  void theLeaderChangesWithTheEpoch() {
    startServer(firstLeader);
    TpuServer secondServer = startServer(secondLeader);
    addSchedule(0, firstLeader, firstLeader);
    setSlot(62);
    awaitArrival(submit(), firstLeader);
    assertEquals(0, secondServer.connections());
    addSchedule(1, secondLeader, secondLeader);
    setSlot(64);
    awaitArrival(submit(), secondLeader);
  }

  @Test
  void aCorrectedSlotClockRedirectsPendingTransactions() {
    startServer(firstLeader);
    startServer(secondLeader);
    addSchedule(0, firstLeader, secondLeader);
    setSlot(44); // The second leader has slots 44 to 47.
    Signature pendingSignature = submit();
    awaitArrival(pendingSignature, secondLeader);
    // Three consecutive slot reports correct the clock to slot 10. The first leader has slots 8 to
    // 11.
    for (long slot = 8; slot <= 10; slot++) {
      setSlot(slot);
    }
    assertEquals(10, clock.estimate(nowNs.get()).orElseThrow().slot());
    retryIn(11);
    awaitArrival(pendingSignature, firstLeader);
    reportLanded(pendingSignature, 10);
  }
}
