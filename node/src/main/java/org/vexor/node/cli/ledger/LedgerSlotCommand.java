package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.vexor.node.cli.shreds.BlockText;
import org.vexor.node.cli.shreds.CaptureDecoder;
import org.vexor.node.cli.shreds.DecodedBlock;
import org.vexor.node.cli.shreds.DecodedCapture;
import org.vexor.node.log.Timestamps;
import org.vexor.node.process.Progress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.store.StoreContent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor ledger slot`: reassembles, verifies and prints stored blocks.
@Command(
    name = "slot",
    description = {
      "Reassemble and verify stored blocks.",
      "Example: vexor ledger slot ledger 100-110 --json"
    })
final class LedgerSlotCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "DIR", description = "Ledger directory")
  private Path directory;

  @Parameters(
      index = "1",
      paramLabel = "SLOT",
      converter = SlotSpan.Converter.class,
      description = "A slot, or an inclusive range of slots as FIRST-LAST")
  private SlotSpan slotRange;

  @Option(names = "--json", description = "Print a JSON array with one object per slot")
  private boolean json;

  @Override
  public Integer call() throws ConfigException {
    StoreContent content = LedgerCommand.open(directory);
    var output = new BlockText(spec.commandLine().getOut(), json);
    Map<Long, DecodedBlock.Stored> times = new HashMap<>();
    var decoder =
        new CaptureDecoder(
            Optional.empty(),
            decoded ->
                output.print(
                    new DecodedBlock(
                        decoded.block(),
                        Optional.empty(),
                        0,
                        Optional.ofNullable(times.remove(decoded.block().slot())))));
    try {
      var slots = content.shredCounts(slotRange.first(), slotRange.last()).keySet();
      if (slots.isEmpty()) {
        throw new ConfigException(
            directory + ": no such slot; `vexor ledger info` shows the range");
      }
      try (var progress = Progress.of("slots read", slots.size())) {
        for (long slot : slots) {
          var timesNs = new LongSummaryStatistics();
          int _ = content.read(slot, (timeNs, _) -> timesNs.accept(timeNs));
          times.put(
              slot,
              new DecodedBlock.Stored(
                  Timestamps.of(Instant.EPOCH.plusNanos(timesNs.getMin())),
                  Timestamps.of(Instant.EPOCH.plusNanos(timesNs.getMax()))));
          content.currentShreds(slot).forEach(decoder::add);
          progress.add(1);
        }
      }
      DecodedCapture _ = decoder.finish();
      output.finish();
    } catch (IOException e) {
      throw LedgerCommand.ioFailure(directory, e);
    }
    return 0;
  }
}
