package org.vexor.node.cli.run;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.vexor.node.json.BlockJson;
import org.vexor.node.json.StatusJson;
import org.vexor.node.log.Timestamps;
import org.vexor.packet.BackendReport;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.Service;
import org.vexor.tpu.landing.ClusterFeed;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.ShredArrivals;
import org.vexor.turbine.verify.SlotLeaders;

/// Prints one line, as JSON or text, for each block that the node completes or abandons. In JSON
/// mode it also reports the packet backend. The output is flushed after each line.
public final class BlockEvents implements NodeListener, Service {
  private final PrintWriter output;
  private final boolean json;
  private volatile SlotLeaders leaders = (_, _) -> false;
  private ShredArrivals arrivals = new ShredArrivals(0, 0, 0);

  /// Creates a listener that prints to `output`.
  ///
  /// @param json true to print JSON objects, false to print text
  public BlockEvents(PrintWriter output, boolean json) {
    this.output = output;
    this.json = json;
  }

  @Override
  public void prepare(NodeContext node) {
    leaders = node.leaders().orElse(leaders);
  }

  @Override
  public void arrived(ShredArrivals value) {
    arrivals = value;
  }

  /// Prints a JSON event with the packet backend (AF_XDP, io_uring or UDP sockets) on which the
  /// node receives shreds, at start-up and whenever the backend changes. Does nothing in text mode.
  @Override
  public void backend(BackendReport report) {
    if (json) {
      ObjectNode event = JsonNodeFactory.instance.objectNode();
      event.put("event", "backend");
      event.setAll(StatusJson.of(report));
      print(event.put("time", Timestamps.now()).toString());
    }
  }

  @Override
  public void finished(BlockSummary block) {
    print(json ? toJson(block, Optional.empty()) : toText(block, "complete"));
  }

  @Override
  public void abandoned(BlockSummary partial, AbandonReason reason) {
    printAbandoned(partial, reason.name().toLowerCase(Locale.ROOT));
  }

  @Override
  public void aborted(BlockSummary partial) {
    printAbandoned(partial, "aborted");
  }

  @Override
  public void lost(BlockSummary partial) {
    printAbandoned(partial, "lost");
  }

  private void printAbandoned(BlockSummary partial, String reasonName) {
    print(
        json
            ? toJson(partial, Optional.of(reasonName))
            : toText(partial, "abandoned: " + reasonName));
  }

  private String toJson(BlockSummary block, Optional<String> abandonReason) {
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    event.put("event", "block");
    event.put("state", abandonReason.isPresent() ? "abandoned" : "complete");
    abandonReason.ifPresent(reason -> event.put("reason", reason));
    event.setAll(
        BlockJson.of(block, ClusterFeed.SlotKeys.asFunction(leaders::leader).apply(block.slot())));
    Instant now = Instant.now();
    Instant nanoTimeOrigin = now.minusNanos(System.nanoTime());
    return event
        .put("repaired", arrivals.repaired())
        .put("first_shred_time", Timestamps.of(nanoTimeOrigin.plusNanos(arrivals.firstNs())))
        .put("last_shred_time", Timestamps.of(nanoTimeOrigin.plusNanos(arrivals.lastNs())))
        .put("time", Timestamps.of(now))
        .toString();
  }

  private static String toText(BlockSummary block, String state) {
    BlockSummary.Content content = block.content();
    return "slot %d %s: %d shreds received, %d recovered, %d FEC sets, %d entries, %d transactions%s%s"
        .formatted(
            block.slot(),
            state,
            block.shreds(),
            block.recovered(),
            block.fecSets().size(),
            content.entries(),
            content.liveTransactions(),
            block.blockId().map(id -> ", block " + id).orElse(""),
            content.lastEntryHash().map(hash -> ", last entry " + hash).orElse(""));
  }

  private void print(String line) {
    output.println(line);
    output.flush();
  }
}
