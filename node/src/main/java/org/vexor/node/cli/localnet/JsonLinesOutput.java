package org.vexor.node.cli.localnet;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetSummary;
import org.vexor.localnet.ShredTotals;
import org.vexor.localnet.SlotReport;

/// Prints each localnet event as one JSON object per line, with the event type in the `event`
/// field. Method arguments identify nodes by 0-based indexes, but the JSON numbers them from 1.
final class JsonLinesOutput implements LocalnetOutput {
  private static final double NS_PER_MS = 1e6;

  private final PrintWriter out;

  JsonLinesOutput(PrintWriter out) {
    this.out = out;
  }

  private static ObjectNode newEvent(String name) {
    return JsonNodeFactory.instance.objectNode().put("event", name);
  }

  private void print(ObjectNode json) {
    out.println(json);
    out.flush();
  }

  @Override
  public void start(LocalnetOptions options, Localnet localnet) {
    ObjectNode json =
        newEvent("start")
            .put("consensus", options.rules().consensus().name().toLowerCase(Locale.ROOT))
            .put("slot_ms", options.slotNs() / NS_PER_MS)
            .put("tps", options.transactionsPerSecond())
            .put("loss", options.loss())
            .put("seed", options.seed())
            .put("hashes_per_tick", LocalnetOptions.HASHES_PER_TICK)
            .put("shred_version", localnet.cluster().shredVersion())
            .put("backend", localnet.backend())
            .put("gossip_entrypoint", localnet.entrypoint().toString());
    ArrayNode members = json.putArray("nodes");
    localnet
        .cluster()
        .members()
        .forEach(
            member ->
                members
                    .addObject()
                    .put("node", member.number() + 1)
                    .put("identity", member.identity().publicKey().toString())
                    .put("stake_lamports", member.lamports()));
    print(json);
  }

  /// Prints how long the nodes took to discover each other through gossip.
  @Override
  public void discovered(long elapsedNs) {
    print(newEvent("discovered").put("after_ms", elapsedNs / NS_PER_MS));
  }

  @Override
  public void slot(SlotReport report) {
    print(putSlotReport(newEvent("slot"), report));
  }

  /// Adds the fields of `report` to `json`, and returns `json`. The fields `complete_on` and
  /// `final_on` are numbers of nodes; `missing_on` and `different_on` list the nodes that lack the
  /// block or have a different one.
  private static ObjectNode putSlotReport(ObjectNode json, SlotReport report) {
    json.put("slot", report.slot())
        .put("leader", report.leader() + 1)
        .put("shreds", report.shreds())
        .put("recovered", report.recovered())
        .put("transactions", report.transactions())
        .put("complete_on", report.completeOn())
        .put("nodes", report.nodes())
        .put("complete_ms", report.completeNs() / NS_PER_MS);
    addNodeNumbers(json.putArray("missing_on"), report.missingOn());
    addNodeNumbers(json.putArray("different_on"), report.differentOn());
    report
        .finality()
        .ifPresent(
            finality ->
                json.put("final_on", finality.finalOn())
                    .put("median_final_ms", finality.medianNs() / NS_PER_MS)
                    .put("longest_final_ms", finality.longestNs() / NS_PER_MS)
                    .put("final_fast", finality.isFast()));
    return json;
  }

  /// Adds the nodes with these 0-based indexes to `array`, as 1-based node numbers.
  private static void addNodeNumbers(ArrayNode array, List<Integer> nodeIndexes) {
    nodeIndexes.forEach(index -> array.add(index + 1));
  }

  /// Prints a slot that ended before its leader could start it.
  @Override
  public void skipped(long slot, int leaderIndex, long lateNs) {
    print(
        newEvent("skipped")
            .put("slot", slot)
            .put("leader", leaderIndex + 1)
            .put("late_ms", lateNs / NS_PER_MS));
  }

  /// Prints a slot that the cluster voted to skip.
  @Override
  public void passedOver(long slot, int leaderIndex, String reason) {
    print(newEvent("skipped").put("slot", slot).put("leader", leaderIndex + 1).put("why", reason));
  }

  /// Prints that finalization has stalled or, if `durationNs` is 0, that it has resumed.
  @Override
  public void standstill(long durationNs, String reason) {
    print(newEvent("standstill").put("for_ms", durationNs / NS_PER_MS).put("why", reason));
  }

  @Override
  public void rpc(InetSocketAddress address) {
    print(
        newEvent("rpc")
            .put("http", LocalnetText.httpUrl(address))
            .put("websocket", LocalnetText.webSocketUrl(address))
            .put("dashboard", LocalnetText.httpUrl(address) + "/"));
  }

  /// Prints the summary of the run. The JSON fields whose names need explanation are:
  ///
  /// - `by_quic`: the transactions that were sent over QUIC
  /// - `given_up`, `on_their_way`: such transactions that were abandoned, or are still pending
  /// - `kept`, `refused`: shreds that the receivers accepted, or rejected
  /// - `after_complete`: shreds that arrived for an already complete slot
  /// - `lost_on_the_way`: shreds that the kernel or a port dropped
  /// - `unexplained`: shreds that no other counter accounts for
  @Override
  public void end(LocalnetSummary summary, List<String> failures) {
    ObjectNode json =
        newEvent("summary")
            .put("good", failures.isEmpty())
            .put("nodes", summary.nodes())
            .put("slots", summary.slots())
            .put("slots_complete", summary.completeSlots())
            .put("slots_skipped", summary.skipped())
            .put("recovered", summary.recovered())
            .put("transactions_sent", summary.transactionsSent())
            .put("votes", summary.votes())
            .put("median_complete_ms", summary.medianCompleteNs() / NS_PER_MS)
            .put("longest_complete_ms", summary.longestCompleteNs() / NS_PER_MS);
    ArrayNode transactionsFound = json.putArray("transactions_found");
    summary.transactionsFound().forEach(transactionsFound::add);
    summary
        .client()
        .ifPresent(
            client ->
                json.putObject("by_quic")
                    .put("sent", client.sent())
                    .put("landed", client.landed())
                    .put("expired", client.expired())
                    .put("given_up", client.ended())
                    .put("on_their_way", client.open())
                    .put("median_landed_ms", client.landP50Ns() / NS_PER_MS));
    summary
        .finality()
        .ifPresent(
            finality ->
                json.putObject("finality")
                    .put("slots", finality.slots())
                    .put("median_ms", finality.medianNs() / NS_PER_MS)
                    .put("longest_ms", finality.longestNs() / NS_PER_MS));
    ArrayNode incomplete = json.putArray("incomplete");
    summary.incomplete().forEach(report -> putSlotReport(incomplete.addObject(), report));
    ShredTotals shreds = summary.shreds();
    ObjectNode shredCounters =
        json.putObject("shreds")
            .put("sent", shreds.sent())
            .put("lost_by_injection", shreds.lostByInjection())
            .put("received", shreds.received())
            .put("kept", shreds.kept())
            .put("duplicates", shreds.duplicates())
            .put("after_complete", shreds.surplus())
            .put("unexplained", shreds.unexplainedOnTheWay() + shreds.unexplainedAtReceivers());
    putCounts(shredCounters.putObject("lost_on_the_way"), shreds.lostOnTheWay());
    putCounts(shredCounters.putObject("refused"), shreds.refused());
    print(json);
  }

  private static void putCounts(ObjectNode json, Map<String, Long> counts) {
    new TreeMap<>(counts).forEach(json::put);
  }
}
