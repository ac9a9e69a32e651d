package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.client.TpuClient;
import org.vexor.tpu.history.Sighting;

/// Decides what became of transactions, as Agave's sending service does (agave
/// send-transaction-service/src/send_transaction_service.rs): one in a block is kept until that
/// block is final, and sent again when its fork is gone. One is over when its blockhash or nonce
/// is, and a node that keeps the history does not know it.
///
/// One thread asks ([#doWork]); any thread adds and counts. No lock is held while a node is asked.
final class Verdicts {
  /// Of signatures, in one question.
  private static final int MOST_ASKED = 256;

  /// Questions a turn: with more open than that, each waits for its turn.
  private static final int MOST_QUESTIONS = 4;

  /// What is in a block is asked after less often.
  private static final long INCLUDED_PERIOD_NS = 1_000_000_000L;

  /// A node that is silent for so long keeps nobody waiting who needs it only for confirmation.
  private static final long SILENT_NS = 15_000_000_000L;

  /// Past its last slot a transaction is given up when no node has spoken for so long.
  private static final long FORSAKEN_NS = 60_000_000_000L;

  /// Own blocks come before the node that is asked has replayed them.
  private static final int REPLAY_SLOTS = 4;

  private final Asked node;
  private final TpuClient client;
  private final Optional<Long> blocksFirstNs;
  private final Predicate<String> isEnough;
  private final Lifetimes lifetimes;

  /// The one asked longest ago first.
  private final Map<Signature, Entry> entries = new LinkedHashMap<>();

  private long heardNs;

  /// The node that is asked.
  interface Asked {
    ClusterRpc.Statuses statuses(List<Signature> signatures, boolean history) throws RpcException;

    ClusterRpc.Validity validity(Lifetime lifetime, String commitment) throws RpcException;

    long balance(Pubkey account) throws RpcException;
  }

  private static final class Entry {
    private final Lifetime lifetime;
    private final Optional<Pubkey> payer;
    private final long lastValidSlot;
    private final long addedNs;
    private long askedNs;
    private long toldNs;
    private boolean isTold;
    private boolean isEnough;
    private Optional<Sighting> included = Optional.empty();

    Entry(Lifetime lifetime, Optional<Pubkey> payer, long lastValidSlot, long nowNs) {
      this.lifetime = lifetime;
      this.payer = payer;
      this.lastValidSlot = lastValidSlot;
      addedNs = nowNs;
      askedNs = nowNs - INCLUDED_PERIOD_NS;
    }
  }

  /// @param blocksFirstNs how long own blocks have the first word after the node told; empty where
  ///   none are received
  /// @param isEnough whether a commitment is what those wait for who ask for [#open]
  Verdicts(Asked node, TpuClient client, Optional<Long> blocksFirstNs, Predicate<String> isEnough) {
    this.node = node;
    this.client = client;
    this.blocksFirstNs = blocksFirstNs;
    this.isEnough = isEnough;
    lifetimes = new Lifetimes(node::validity);
  }

  /// @param payer of its fee; empty where that cannot be read
  synchronized void add(
      Signature signature,
      Lifetime lifetime,
      Optional<Pubkey> payer,
      long lastValidSlot,
      long nowNs) {
    heardNs = entries.isEmpty() ? nowNs : heardNs;
    entries.put(signature, new Entry(lifetime, payer, lastValidSlot, nowNs));
  }

  /// A whole block of our own holds it.
  synchronized void inOwnBlock(Signature signature, Sighting sighting) {
    Entry entry = entries.get(signature);
    if (entry != null && entry.included.isEmpty()) {
      entry.included = Optional.of(sighting);
      client.included(signature, sighting);
    }
  }

  /// It is over by somebody else's word.
  synchronized void forget(Signature signature) {
    entries.remove(signature);
  }

  /// Transactions of which the cluster has not agreed enough yet.
  synchronized int open(long nowNs) {
    return (int) entries.values().stream().filter(entry -> isOpen(entry, nowNs)).count();
  }

  private boolean isOpen(Entry entry, long nowNs) {
    long includedNs = entry.included.map(Sighting::atNs).orElse(nowNs);
    boolean isSilent = Math.min(nowNs - heardNs, nowNs - includedNs) > SILENT_NS;
    return !entry.isEnough && !isSilent;
  }

  /// Asks after the transactions whose turn it is, and ends those that are over.
  ///
  /// @param slot the lowest that it may be now
  /// @throws RpcException when the node does not answer; what it said before counts
  void doWork(long slot, long nowNs) throws RpcException {
    try {
      for (int i = 0; i < MOST_QUESTIONS; i++) {
        List<Signature> asked = next(nowNs);
        if (asked.isEmpty()) {
          break;
        }
        answered(asked, node.statuses(asked, false), nowNs);
      }
      for (Lifetimes.Over over : lifetimes.over(waiting(), nowNs)) {
        judge(over, nowNs);
      }
    } finally {
      forsake(slot, nowNs);
    }
  }

  private synchronized List<Signature> next(long nowNs) {
    List<Signature> asked = new ArrayList<>();
    for (Map.Entry<Signature, Entry> each : entries.entrySet()) {
      Entry entry = each.getValue();
      boolean isDue =
          entry.askedNs != nowNs
              && (entry.included.isEmpty() || nowNs - entry.askedNs >= INCLUDED_PERIOD_NS);
      if (isDue && asked.size() < MOST_ASKED) {
        asked.add(each.getKey());
      }
    }
    for (Signature signature : asked) {
      Entry entry = entries.remove(signature);
      if (entry != null) {
        entry.askedNs = nowNs;
        entries.put(signature, entry);
      }
    }
    return asked;
  }

  private synchronized void answered(
      List<Signature> asked, ClusterRpc.Statuses statuses, long nowNs) {
    heardNs = nowNs;
    for (int i = 0; i < asked.size(); i++) {
      Signature signature = asked.get(i);
      Entry entry = entries.get(signature);
      Optional<SignatureStatus> status = statuses.each().get(i);
      if (entry != null && status.isPresent()) {
        known(signature, entry, status.get(), nowNs);
      } else if (entry != null && entry.included.isPresent()) {
        missing(signature, entry, entry.included.get(), statuses.slot());
      }
    }
  }

  private void known(Signature signature, Entry entry, SignatureStatus status, long nowNs) {
    if (!entry.isTold) {
      entry.isTold = true;
      entry.toldNs = nowNs;
    }
    boolean isEarly =
        entry.included.isEmpty()
            && blocksFirstNs.filter(firstNs -> nowNs - entry.toldNs < firstNs).isPresent();
    if (isEarly) {
      return;
    }
    Sighting sighting =
        new Sighting(status.slot(), Sighting.Via.RPC, System.nanoTime(), status.error());
    if (entry.included.filter(before -> before.slot() != status.slot()).isPresent()) {
      client.history().dropped(signature, "it landed in slot " + status.slot() + " instead");
    }
    entry.included = Optional.of(sighting);
    client.included(signature, sighting);
    client.history().reached(signature, status.commitment());
    entry.isEnough = isEnough.test(status.commitment());
    if (status.commitment().equals("finalized")) {
      client.settled(signature);
      entries.remove(signature);
    }
  }

  /// A node that is behind the block does not know it yet.
  private void missing(Signature signature, Entry entry, Sighting included, long slot) {
    int replay = included.via() == Sighting.Via.TURBINE ? REPLAY_SLOTS : 0;
    if (slot >= included.slot() + replay) {
      entry.included = Optional.empty();
      entry.isEnough = false;
      entry.isTold = false;
      client.dropped(signature, "the fork of slot " + included.slot() + " was dropped; resending");
    }
  }

  private synchronized Map<Lifetime, Long> waiting() {
    Map<Lifetime, Long> waiting = new LinkedHashMap<>();
    for (Entry entry : entries.values()) {
      if (entry.included.isEmpty()) {
        waiting.putIfAbsent(entry.lifetime, entry.addedNs);
      }
    }
    return waiting;
  }

  /// Whoever has this lifetime can no longer land; whether it did is for a node to say that has got
  /// as far as the one that said so.
  private void judge(Lifetimes.Over over, long nowNs) throws RpcException {
    while (true) {
      List<Signature> asked = with(over.lifetime());
      if (asked.isEmpty()) {
        return;
      }
      ClusterRpc.Statuses statuses;
      boolean hasHistory = true;
      try {
        statuses = node.statuses(asked, true);
      } catch (RpcException e) {
        if (e.code() == RpcException.NO_ANSWER) {
          throw e;
        }
        hasHistory = false;
        statuses = node.statuses(asked, false);
      }
      if (statuses.slot() < over.slot()) {
        return; // another node, and behind; asked again
      }
      answered(asked, statuses, nowNs);
      String why =
          "EXPIRED: %s; the RPC node %s%s"
              .formatted(
                  over.lifetime().overText(),
                  hasHistory
                      ? "found it in no block"
                      : "has no transaction history, and found it in no recent block",
                  poverty(asked, statuses));
      if (expire(asked, statuses, why) == 0) {
        return;
      }
    }
  }

  /// Leaders drop what nobody pays for, and tell nobody. One payer is asked after: more would be a
  /// question for each transaction of somebody who sends for many.
  private String poverty(List<Signature> asked, ClusterRpc.Statuses statuses) {
    Set<Pubkey> payers = payers(asked, statuses);
    if (payers.size() != 1) {
      return "";
    }
    Pubkey payer = payers.iterator().next();
    try {
      return node.balance(payer) == 0 ? "; its fee payer " + payer + " has no lamports" : "";
    } catch (RpcException e) {
      return ""; // what became of the transaction is known without
    }
  }

  private synchronized Set<Pubkey> payers(List<Signature> asked, ClusterRpc.Statuses statuses) {
    Set<Pubkey> payers = new HashSet<>();
    for (int i = 0; i < asked.size(); i++) {
      Entry entry = entries.get(asked.get(i));
      if (entry != null && statuses.each().get(i).isEmpty()) {
        entry.payer.ifPresent(payers::add);
      }
    }
    return payers;
  }

  private synchronized List<Signature> with(Lifetime lifetime) {
    return entries.entrySet().stream()
        .filter(each -> each.getValue().included.isEmpty())
        .filter(each -> each.getValue().lifetime.equals(lifetime))
        .limit(MOST_ASKED)
        .map(Map.Entry::getKey)
        .toList();
  }

  private synchronized int expire(List<Signature> asked, ClusterRpc.Statuses statuses, String why) {
    int ended = 0;
    for (int i = 0; i < asked.size(); i++) {
      if (statuses.each().get(i).isEmpty() && entries.remove(asked.get(i)) != null) {
        client.expired(asked.get(i), why);
        ended++;
      }
    }
    return ended;
  }

  /// No node speaks, and by the clock it is too late for these.
  private synchronized void forsake(long slot, long nowNs) {
    if (nowNs - heardNs < FORSAKEN_NS) {
      return;
    }
    Iterator<Map.Entry<Signature, Entry>> all = entries.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Signature, Entry> each = all.next();
      if (each.getValue().included.isEmpty() && each.getValue().lastValidSlot < slot) {
        all.remove();
        client.giveUp(
            each.getKey(),
            "UNKNOWN: its last valid slot has passed, and no RPC node reports its status");
      }
    }
  }
}
