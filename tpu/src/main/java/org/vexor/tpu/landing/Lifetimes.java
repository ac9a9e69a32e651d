package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.vexor.base.ExponentialBackoff;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Asks which lifetimes are over: soon after the first transaction with one, then less and less
/// often. One thread.
///
/// A node that is a little behind does not know a new blockhash yet; so one is over when nodes have
/// said so for some seconds, of their newest block and of one that the cluster agreed to.
final class Lifetimes {
  private static final long FIRST_PAUSE_NS = 1_000_000_000L;
  private static final long LONGEST_PAUSE_NS = 8_000_000_000L;
  private static final long SURE_NS = 3_000_000_000L;

  /// Questions a turn, of which there is one a slot: whoever sends much that names unknown
  /// blockhashes must not make as many requests of it.
  private static final int MOST_QUESTIONS = 2;

  private final Question question;
  private final Map<Lifetime, Watch> watches = new HashMap<>();

  /// Asks a node.
  @FunctionalInterface
  interface Question {
    ClusterRpc.Validity ask(Lifetime lifetime, String commitment) throws RpcException;
  }

  /// One that is over.
  ///
  /// @param slot at which a node said so
  record Over(Lifetime lifetime, long slot) {}

  private static final class Watch {
    private long nextNs;
    private long pauseNs = FIRST_PAUSE_NS;
    private long overSinceNs;
    private boolean isOver;
  }

  Lifetimes(Question question) {
    this.question = question;
  }

  /// Asks after those whose turn it is.
  ///
  /// @param waiting with the time from which on each is waited for; others are forgotten
  List<Over> over(Map<Lifetime, Long> waiting, long nowNs) throws RpcException {
    watches.keySet().retainAll(waiting.keySet());
    List<Over> over = new ArrayList<>();
    int asked = 0;
    for (Map.Entry<Lifetime, Long> each : waiting.entrySet()) {
      Watch watch = watches.get(each.getKey());
      if (watch == null) {
        watch = new Watch();
        watch.nextNs = each.getValue() + FIRST_PAUSE_NS;
        watches.put(each.getKey(), watch);
      }
      if (nowNs - watch.nextNs >= 0 && asked < MOST_QUESTIONS) {
        asked++;
        ask(each.getKey(), watch, nowNs, over);
      }
    }
    return over;
  }

  private void ask(Lifetime lifetime, Watch watch, long nowNs, List<Over> over)
      throws RpcException {
    ClusterRpc.Validity newest = question.ask(lifetime, "processed");
    ClusterRpc.Validity agreed = newest.isValid() ? newest : question.ask(lifetime, "confirmed");
    if (agreed.isValid()) {
      watch.isOver = false;
      watch.pauseNs = ExponentialBackoff.next(watch.pauseNs, LONGEST_PAUSE_NS);
      watch.nextNs = nowNs + watch.pauseNs;
      return;
    }
    if (!watch.isOver) {
      watch.isOver = true;
      watch.overSinceNs = nowNs;
    }
    watch.nextNs = nowNs + FIRST_PAUSE_NS;
    if (nowNs - watch.overSinceNs >= SURE_NS) {
      over.add(new Over(lifetime, Math.max(newest.slot(), agreed.slot())));
    }
  }
}
