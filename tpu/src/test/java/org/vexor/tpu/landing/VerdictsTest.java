package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.client.TpuClient;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.leader.FanOut;
import org.vexor.tpu.leader.LeaderTracker;
import org.vexor.tpu.leader.ScheduleBook;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.Submission;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Against a node whose answers the test sets, and a sender that writes down what it is told.
final class VerdictsTest {
  private static final Signature ONE = Signature.of(new byte[Signature.LENGTH]);
  private static final Pubkey PAYER = Pubkey.of(new byte[Pubkey.LENGTH]);
  private static final long SECOND_NS = 1_000_000_000L;

  private final Node node = new Node();
  private final Sender sender = new Sender();
  private final List<String> steps = new ArrayList<>();
  private final TransactionHistory history =
      new TransactionHistory(
          16,
          () -> 0,
          () -> 0,
          slot -> Optional.empty(),
          (_, step, detail) -> steps.add(step.name()));
  private long nowNs;

  private static final class Node implements Verdicts.Asked {
    final Map<Signature, SignatureStatus> recent = new HashMap<>();
    final Map<Signature, SignatureStatus> archive = new HashMap<>();
    long slot = 100;
    long slotOfStatuses = 100;
    boolean isValid = true;
    boolean keepsHistory = true;
    boolean answers = true;
    long balance = 1;

    @Override
    public ClusterRpc.Statuses statuses(List<Signature> signatures, boolean asksHistory)
        throws RpcException {
      if (!answers) {
        throw new RpcException("gone", RpcException.NO_ANSWER);
      }
      if (asksHistory && !keepsHistory) {
        throw new RpcException("Transaction history is not available from this node", -32011);
      }
      return new ClusterRpc.Statuses(
          slotOfStatuses,
          signatures.stream()
              .map(
                  each ->
                      Optional.ofNullable(recent.get(each))
                          .or(() -> Optional.ofNullable(asksHistory ? archive.get(each) : null)))
              .toList());
    }

    @Override
    public ClusterRpc.Validity validity(Lifetime lifetime, String commitment) {
      return new ClusterRpc.Validity(isValid, slot);
    }

    @Override
    public long balance(Pubkey account) {
      assertEquals(PAYER, account);
      return balance;
    }
  }

  private static final class Sender implements TransactionSender {
    final List<String> told = new ArrayList<>();

    @Override
    public Submission submit(SendRequest request) {
      return Submission.ACCEPTED;
    }

    @Override
    public boolean landed(Signature signature) {
      return told.add("landed");
    }

    @Override
    public boolean cancel(Signature signature) {
      return told.add("cancel");
    }

    @Override
    public boolean expire(Signature signature) {
      return told.add("expire");
    }

    @Override
    public boolean rest(Signature signature) {
      return told.add("rest");
    }

    @Override
    public boolean resume(Signature signature) {
      return told.add("resume");
    }

    @Override
    public void slot(long slot) {}

    @Override
    public void warm(Collection<TpuTarget> targets) {}

    @Override
    public boolean isConnected(TpuTarget target) {
      return true;
    }

    @Override
    public int pending() {
      return 0;
    }

    @Override
    public void close() {}
  }

  private Verdicts verdicts(Optional<Long> blocksFirstNs) {
    var tracker =
        new LeaderTracker(
            new SlotClock(SlotClock.DEFAULT_SLOT_NS),
            new ScheduleBook(Epochs.PUBLIC_CLUSTERS),
            _ -> Optional.empty(),
            FanOut.DEFAULT);
    var client = new TpuClient(sender, tracker, history, () -> nowNs);
    var verdicts = new Verdicts(node, client, blocksFirstNs, LandingRules.DEFAULT::isEnough);
    assertEquals(Submission.ACCEPTED, client.submit(ONE, new byte[1], 150));
    verdicts.add(ONE, new Lifetime.OfBlockhash(Hash.ZERO), Optional.of(PAYER), 150, nowNs);
    return verdicts;
  }

  private static SignatureStatus in(long slot, String commitment) {
    return new SignatureStatus(slot, Optional.empty(), commitment, 0);
  }

  private void pass(Verdicts verdicts, int seconds) throws RpcException {
    for (int i = 0; i < seconds; i++) {
      nowNs += SECOND_NS;
      verdicts.doWork(node.slot, nowNs);
    }
  }

  private Stage stage() {
    return history.find(ONE).orElseThrow().stage();
  }

  @Test
  void oneInABlockIsKeptUntilThatIsFinal() throws RpcException {
    Verdicts verdicts = verdicts(Optional.empty());
    node.recent.put(ONE, in(99, "processed"));
    pass(verdicts, 2);
    assertEquals(1, verdicts.open(nowNs), "that may still be dropped");
    node.recent.put(ONE, in(99, "confirmed"));
    pass(verdicts, 2);
    assertEquals(0, verdicts.open(nowNs));
    assertTrue(!sender.told.contains("landed"), sender.told::toString);
    node.recent.put(ONE, in(99, "finalized"));
    pass(verdicts, 3);
    assertEquals(List.of("landed"), sender.told.stream().filter("landed"::equals).toList());
    assertEquals(List.of("ACCEPTED", "SEEN", "CONFIRMED", "FINALIZED"), steps);
  }

  @Test
  void oneWhoseForkIsGoneIsSentAgain() throws RpcException {
    Verdicts verdicts = verdicts(Optional.empty());
    node.recent.put(ONE, in(99, "processed"));
    pass(verdicts, 2);
    node.recent.clear();
    node.slotOfStatuses = 98;
    pass(verdicts, 2);
    assertEquals(Stage.SEEN, stage(), "a node that is behind does not know the block yet");
    node.slotOfStatuses = 101;
    pass(verdicts, 2);
    assertEquals("resume", sender.told.getLast());
    assertEquals(Stage.ACCEPTED, stage());
    assertEquals("DROPPED", steps.getLast());
    node.recent.put(ONE, in(103, "finalized"));
    pass(verdicts, 2);
    assertEquals(103, history.find(ONE).orElseThrow().seen().orElseThrow().slot());
  }

  @Test
  void oneThatLandedLongAgoIsNeverCalledExpired() throws RpcException {
    Verdicts verdicts = verdicts(Optional.empty());
    node.isValid = false;
    node.archive.put(ONE, in(5, "finalized"));
    pass(verdicts, 8);
    assertEquals(Stage.SEEN, stage());
    assertEquals(0, verdicts.open(nowNs));
  }

  @Test
  void oneIsOverWhenItsBlockhashIsAndNoBlockHasIt() throws RpcException {
    Verdicts verdicts = verdicts(Optional.empty());
    pass(verdicts, 20);
    assertEquals(Stage.ACCEPTED, stage());
    node.isValid = false;
    node.slotOfStatuses = 99;
    pass(verdicts, 20);
    assertEquals(Stage.ACCEPTED, stage(), "who was asked for it is behind who knows its blockhash");
    node.slotOfStatuses = 100;
    pass(verdicts, 2);
    assertEquals(Stage.EXPIRED, stage());
    assertTrue(history.find(ONE).orElseThrow().reason().contains("blockhash expired"));
    assertEquals("expire", sender.told.getLast());
  }

  @Test
  void aPayerWithoutLamportsIsNamed() throws RpcException {
    Verdicts verdicts = verdicts(Optional.empty());
    node.isValid = false;
    node.balance = 0;
    pass(verdicts, 20);
    assertEquals(Stage.EXPIRED, stage());
    String why = history.find(ONE).orElseThrow().reason();
    assertTrue(why.endsWith("its fee payer " + PAYER + " has no lamports"), why);
  }

  @Test
  void aNodeWithoutHistoryIsToldAsSuch() throws RpcException {
    Verdicts verdicts = verdicts(Optional.empty());
    node.isValid = false;
    node.keepsHistory = false;
    pass(verdicts, 8);
    assertTrue(history.find(ONE).orElseThrow().reason().contains("no transaction history"));
  }

  @Test
  void whatNobodyTellsIsGivenUpAsUnknown() throws RpcException {
    Verdicts verdicts = verdicts(Optional.empty());
    node.answers = false;
    node.slot = 151;
    for (int i = 0; i < 60; i++) {
      assertEquals(1, verdicts.open(nowNs));
      nowNs += SECOND_NS;
      assertThrows(RpcException.class, () -> verdicts.doWork(node.slot, nowNs));
    }
    assertEquals(Stage.ENDED, stage());
    assertTrue(history.find(ONE).orElseThrow().reason().startsWith("UNKNOWN"));
  }

  @Test
  void blocksOfOurOwnHaveTheFirstWordForAWhile() throws RpcException {
    Verdicts verdicts = verdicts(Optional.of(2 * SECOND_NS));
    node.recent.put(ONE, in(99, "confirmed"));
    pass(verdicts, 1);
    assertEquals(Stage.ACCEPTED, stage());
    verdicts.inOwnBlock(ONE, new Sighting(99, Sighting.Via.TURBINE, nowNs, Optional.empty()));
    assertEquals(Stage.SEEN, stage());
    assertEquals(Sighting.Via.TURBINE, history.find(ONE).orElseThrow().seen().orElseThrow().via());
    assertEquals(1, verdicts.open(nowNs), "blocks do not say whether it failed there");
    pass(verdicts, 2);
    assertEquals(0, verdicts.open(nowNs));
  }
}
