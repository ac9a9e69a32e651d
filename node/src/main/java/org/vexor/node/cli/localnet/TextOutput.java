package org.vexor.node.cli.localnet;

import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.List;
import org.vexor.localnet.Consensus;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetSummary;
import org.vexor.localnet.SlotReport;

/// The human-readable output of a localnet, with one line for each slot.
class TextOutput implements LocalnetOutput {
  final PrintWriter out;
  // The following fields are set by start(); their initial values are placeholders.
  private int nodeCount;
  private long plannedSlotCount;
  private String gossipEntrypoint = "";
  private Consensus consensus = Consensus.TOWER;

  TextOutput(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void prepare(LocalnetOptions options) {
    out.println(LocalnetText.bannerLine(options));
    out.flush();
  }

  @Override
  public void start(LocalnetOptions options, Localnet localnet) {
    nodeCount = options.nodes();
    plannedSlotCount = options.slots();
    consensus = options.rules().consensus();
    gossipEntrypoint = localnet.entrypoint().toString();
    LocalnetText.startLines(options, localnet).forEach(out::println);
    out.flush();
  }

  @Override
  public void discovered(long elapsedNs) {
    out.println(LocalnetText.discoveryLine(nodeCount, elapsedNs));
    out.println(LocalnetText.header(consensus));
    out.flush();
  }

  @Override
  public void rpc(InetSocketAddress address) {
    LocalnetText.rpcLines(address, gossipEntrypoint).forEach(out::println);
    out.flush();
  }

  @Override
  public void end(LocalnetSummary summary, List<String> failures) {
    LocalnetText.summaryLines(summary, plannedSlotCount, failures).forEach(out::println);
    out.flush();
  }

  @Override
  public void slot(SlotReport report) {
    addRow(LocalnetText.slotLine(report));
  }

  @Override
  public void skipped(long slot, int leaderIndex, long lateNs) {
    addRow(LocalnetText.skippedLateLine(slot, leaderIndex, lateNs));
  }

  @Override
  public void passedOver(long slot, int leaderIndex, String reason) {
    addRow(LocalnetText.skippedByVotesLine(slot, leaderIndex, reason));
  }

  @Override
  public void standstill(long durationNs, String reason) {
    addRow(LocalnetText.standstillLine(durationNs, reason));
  }

  void addRow(String row) {
    out.println(row);
    out.flush();
  }
}
