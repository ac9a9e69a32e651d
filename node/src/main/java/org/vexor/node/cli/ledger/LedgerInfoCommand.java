package org.vexor.node.cli.ledger;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.json.GapJson;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor ledger info`: prints a ledger's slot range, last finalized slot, gaps and disk usage. A
/// gap is a range of slots for which the node could not obtain the finalized blocks.
@Command(
    name = "info",
    description = {
      "Show a ledger's slot range, last finalized slot, gaps and disk usage.",
      "Example: vexor ledger info ledger --json"
    })
final class LedgerInfoCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "Ledger directory")
  private Path directory;

  @Option(names = "--json", description = "Print one JSON object")
  private boolean json;

  @Override
  public Integer call() throws ConfigException {
    try {
      print(LedgerCommand.open(directory));
    } catch (IOException e) {
      throw LedgerCommand.ioFailure(directory, e);
    }
    return 0;
  }

  private void print(StoreContent content) throws IOException {
    LedgerCommand.Count count = LedgerCommand.count(content, SlotSpan.ALL);
    long slotCount = count.slots();
    long shredCount = count.shreds();
    OptionalLong firstSlot = content.lowestSlotFrom(0);
    // An empty ledger has no last slot; the placeholder -1 is then not printed.
    long lastSlot = content.highestSlot().orElse(-1);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      var info = JsonNodeFactory.instance.objectNode();
      info.put("slots", slotCount);
      info.put("first_slot", slotCount == 0 ? null : (Long) firstSlot.getAsLong());
      info.put("last_slot", slotCount == 0 ? null : (Long) lastSlot);
      info.put("shreds", shredCount).put("files", content.files()).put("bytes", content.bytes());
      info.put("finalized_slot", content.finality().last().map(ChainEntry::lastSlot).orElse(null));
      var gaps = info.putArray("gaps");
      content.finality().readGaps().forEach(gap -> GapJson.write(gap, gaps.addObject()));
      out.println(info.toPrettyString());
    } else {
      out.printf(
          "%s, %,d shreds in %d %s of %,d MiB%n",
          slotCount == 0
              ? "no slots"
              : "%,d slots from %d to %d".formatted(slotCount, firstSlot.getAsLong(), lastSlot),
          shredCount,
          content.files(),
          content.files() == 1 ? "file" : "files",
          content.bytes() >> 20);
      content
          .finality()
          .last()
          .ifPresent(
              lastFinalized -> out.println("finalized up to slot " + lastFinalized.lastSlot()));
      content.finality().readGaps().forEach(gap -> out.println(gap.describe()));
    }
    out.flush();
  }
}
