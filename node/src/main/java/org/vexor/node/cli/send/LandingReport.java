package org.vexor.node.cli.send;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.history.Attempt;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.LeaderStatistics;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;

/// Prints the outcomes of sent transactions, as text or JSON. A [TransactionStory] is the delivery
/// history of one transaction. A transaction has "landed" when it is included in a block; its stage
/// is then `SEEN`, and `inclusion()` describes the inclusion.
public final class LandingReport {
  private static final double NS_PER_MS = 1e6;

  private final TransactionHistory history;
  private final List<Signature> signatures;

  /// The transactions that had already landed before this command was run.
  private final Set<Signature> landedBefore = new HashSet<>();

  /// The commitment level that a result must have; empty without an RPC node.
  private final Optional<String> commitment;

  /// Creates a report.
  ///
  /// @param signatures the transactions, in the order in which they are reported
  /// @param commitment the level at which success requires an execution result; empty for a sender
  ///   without an RPC node, which learns no results
  LandingReport(
      TransactionHistory history, List<Signature> signatures, Optional<String> commitment) {
    this.history = history;
    this.signatures = List.copyOf(signatures);
    this.commitment = commitment;
  }

  /// Returns a listener that prints each delivery step.
  static HistoryListener stepPrinter(PrintWriter out) {
    return (_, step, detail) -> {
      out.println(step.name().toLowerCase(Locale.ROOT) + "  " + detail);
      out.flush();
    };
  }

  /// Records a transaction that is not sent, because it had already landed.
  void landedBefore(Signature signature, SignatureStatus status) {
    if (history.find(signature).isEmpty()) {
      long nowNs = System.nanoTime();
      var block = Optional.of(new Sighting(status.slot(), Sighting.Via.RPC, nowNs, status.error()));
      history.add(
          new TransactionStory(
              signature, Stage.SEEN, nowNs, List.of(), block, "", status.commitment(), List.of()));
      landedBefore.add(signature);
    }
  }

  /// Whether every transaction is known to have succeeded at the required commitment level.
  boolean isSuccess() {
    return signatures.stream()
        .map(signature -> history.find(signature).map(this::outcome))
        .allMatch(found -> found.orElse(null) instanceof TransactionOutcome.Succeeded);
  }

  /// The transactions that may have landed, or may still land.
  List<Signature> unknown() {
    return signatures.stream()
        .filter(
            signature ->
                history
                    .find(signature)
                    .map(this::outcome)
                    .filter(TransactionOutcome.Unknown.class::isInstance)
                    .isPresent())
        .toList();
  }

  private TransactionOutcome outcome(TransactionStory story) {
    return story.outcome(commitment.orElse("confirmed"));
  }

  /// Prints one JSON line for each transaction that the history contains. The field `double` marks
  /// a transaction that is repeated in the input or had already landed. The field `dropped` lists
  /// the slots of dead (abandoned) forks that included the transaction.
  void printJson(PrintWriter out) {
    Set<Signature> reported = new HashSet<>();
    for (Signature signature : signatures) {
      boolean isDuplicate = !reported.add(signature) || landedBefore.contains(signature);
      history
          .find(signature)
          .ifPresent(
              story -> {
                var leader = story.inclusion().map(Sighting::slot).flatMap(history::leaderOf);
                ObjectNode json = toJson(story, outcome(story), leader);
                out.println(isDuplicate ? json.put("double", true) : json);
              });
    }
    out.flush();
  }

  /// Converts a transaction, for `--json` and for the events of a node.
  ///
  /// @param leader the leader of the block that includes the transaction
  public static ObjectNode toJson(
      TransactionStory story, TransactionOutcome outcome, Optional<Pubkey> leader) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("signature", story.signature().toString())
            .put("stage", story.stage().name().toLowerCase(Locale.ROOT))
            .put("outcome", outcome.getClass().getSimpleName().toLowerCase(Locale.ROOT));
    story
        .inclusion()
        .ifPresent(
            inclusion -> {
              json.put("slot", inclusion.slot())
                  .put("via", inclusion.via().name().toLowerCase(Locale.ROOT))
                  .put("ms", (inclusion.atNs() - story.acceptedNs()) / NS_PER_MS);
              leader.ifPresent(key -> json.put("leader", key.toString()));
              inclusion.error().ifPresent(error -> json.put("error", error));
              LandingLatency.slots(story).ifPresent(slots -> json.put("slots", slots));
            });
    if (!story.commitment().isEmpty()) {
      json.put("commitment", story.commitment());
    }
    if (!story.dropped().isEmpty()) {
      story.dropped().forEach(json.putArray("dropped")::add);
    }

    if (!story.reason().isEmpty()) {
      json.put("reason", story.reason());
    }
    var attempts = json.putArray("attempts");
    for (Attempt attempt : story.attempts()) {
      ObjectNode attemptJson =
          attempts
              .addObject()
              .put("leader", attempt.target().identity().toString())
              .put("slot", attempt.slot());
      attempt
          .acknowledgedNs()
          .ifPresent(
              ns -> attemptJson.put("acknowledged_ms", (ns - attempt.queuedNs()) / NS_PER_MS));
      attempt.lost().ifPresent(reason -> attemptJson.put("lost", reason));
    }
    return json;
  }

  /// Prints a summary as text: the number of transactions with each outcome, the range of slots in
  /// which they landed, the landing latencies, and statistics for each leader.
  void printText(PrintWriter out) {
    Map<Stage, Integer> stageCounts = new EnumMap<>(Stage.class);
    long firstSlot = Long.MAX_VALUE;
    long lastSlot = 0;
    int failedCount = 0;
    int duplicateCount = 0;
    int unconfirmedCount = 0;
    Set<Signature> reported = new HashSet<>();
    for (Signature signature : signatures) {
      boolean isRepeated = !reported.add(signature);
      if (isRepeated || landedBefore.contains(signature)) {
        duplicateCount++;
      }
      if (isRepeated) {
        continue;
      }
      var story = history.find(signature);
      story.ifPresent(found -> stageCounts.merge(found.stage(), 1, Integer::sum));
      var inclusion = story.flatMap(TransactionStory::inclusion);
      if (inclusion.isPresent()) {
        firstSlot = Math.min(firstSlot, inclusion.get().slot());
        lastSlot = Math.max(lastSlot, inclusion.get().slot());
        failedCount += inclusion.get().error().isPresent() ? 1 : 0;
        unconfirmedCount +=
            commitment.isPresent() && outcome(story.get()) instanceof TransactionOutcome.Unknown
                ? 1
                : 0;
      }
    }
    int landedCount = stageCounts.getOrDefault(Stage.SEEN, 0);
    out.printf(
        Locale.ROOT,
        "%d transactions: %d landed%s%s%n",
        signatures.size(),
        landedCount,
        landedCount == 0 ? "" : " in slots " + firstSlot + " to " + lastSlot,
        failedCount == 0 ? "" : ", " + failedCount + " of them with an execution error");
    if (unconfirmedCount > 0) {
      out.println(
          "  "
              + unconfirmedCount
              + " in a block, but with an UNKNOWN result: no RPC node reported the required commitment level");
    }
    if (duplicateCount > 0) {
      out.println(
          "  "
              + duplicateCount
              + " duplicates not sent: already in a block, or repeated in the input");
    }
    long deadForkCount =
        reported.stream()
            .filter(
                signature ->
                    history.find(signature).filter(entry -> !entry.dropped().isEmpty()).isPresent())
            .count();
    if (deadForkCount > 0) {
      out.println("  " + deadForkCount + " were included in a dead fork");
    }
    stageCounts.forEach(
        (stage, count) -> {
          if (stage != Stage.SEEN) {
            String note = stage == Stage.ENDED ? " with an UNKNOWN outcome" : "";
            out.println("  " + count + " " + stage.name().toLowerCase(Locale.ROOT) + note);
          }
        });
    LandingLatency.formatHistogram(signatures.stream().distinct().map(history::find).toList())
        .ifPresent(out::println);
    for (LeaderStatistics leader : history.leaders()) {
      out.printf(
          Locale.ROOT,
          "  leader %s  %d sent, %d acknowledged (p50 %.0f ms, p99 %.0f ms), %d landed in its"
              + " blocks (p50 %.0f ms), %d missed%n",
          leader.leader(),
          leader.sent(),
          leader.acknowledged(),
          leader.acknowledgeP50Ns() / NS_PER_MS,
          leader.acknowledgeP99Ns() / NS_PER_MS,
          leader.landed(),
          leader.landP50Ns() / NS_PER_MS,
          leader.missed());
    }
    out.flush();
  }
}
