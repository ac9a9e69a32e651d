package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.vexor.base.text.UserFile;
import org.vexor.serve.json.GapJson;
import org.vexor.serve.stream.history.GapLog;
import org.vexor.turbine.store.ChainEntry;

/// Supplies the JSON of the dashboard topic `gaps`: the totals, and the most recent gaps of the
/// finalized chain, of the streams, and of earlier runs on the same ledger. Thread-safe.
final class GapsJson implements Supplier<JsonNode> {
  /// Reads the gaps that earlier runs have recorded, oldest first.
  interface StoredGaps {
    List<ChainEntry.Gap> read() throws IOException;
  }

  private final GapLog chain = new GapLog();
  private final GapLog stored = new GapLog();
  private final Supplier<GapLog.Snapshot> streams;
  private final LongSupplier clockNs;
  private volatile String readError = "";

  /// Creates the supplier.
  ///
  /// @param streams supplies the gaps that arose in streaming, with times of `clockNs`
  GapsJson(Supplier<GapLog.Snapshot> streams, LongSupplier clockNs) {
    this.streams = streams;
    this.clockNs = clockNs;
  }

  /// Records an entry of the finalized chain if it is a gap.
  void onChainEntry(ChainEntry entry) {
    if (entry instanceof ChainEntry.Gap gap) {
      chain.add(gap, clockNs.getAsLong());
    }
  }

  /// Adds the gaps of earlier runs. Blocks on the disk.
  void load(StoredGaps source) {
    try {
      source.read().forEach(gap -> stored.add(gap, 0));
    } catch (IOException e) {
      readError = "cannot read the gaps of earlier runs from the ledger: " + UserFile.reason(e);
    }
  }

  /// Returns the topic's value. The fields `gaps` and `slots` cover the finalized chain, including
  /// earlier runs. A gap in the streams may affect only one subscriber, so those are counted apart.
  @Override
  public ObjectNode get() {
    GapLog.Snapshot ofChain = chain.snapshot();
    GapLog.Snapshot ofEarlierRuns = stored.snapshot();
    GapLog.Snapshot ofStreams = streams.get();
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("gaps", ofChain.gaps() + ofEarlierRuns.gaps())
            .put("slots", ofChain.slots() + ofEarlierRuns.slots())
            .put("streamGaps", ofStreams.gaps())
            .put("error", readError);
    ArrayNode recent = json.putArray("recent");
    ofChain
        .recent()
        .forEach(entry -> add(recent, entry, "chain").put("ageSeconds", ageSeconds(entry)));
    ofStreams
        .recent()
        .forEach(entry -> add(recent, entry, "streams").put("ageSeconds", ageSeconds(entry)));
    ofEarlierRuns.recent().forEach(entry -> add(recent, entry, "chain"));
    return json;
  }

  private static ObjectNode add(ArrayNode list, GapLog.Entry entry, String scope) {
    return GapJson.write(entry.gap(), list.addObject())
        .put("description", entry.gap().describe())
        .put("scope", scope);
  }

  private long ageSeconds(GapLog.Entry entry) {
    return TimeUnit.NANOSECONDS.toSeconds(clockNs.getAsLong() - entry.atNs());
  }
}
