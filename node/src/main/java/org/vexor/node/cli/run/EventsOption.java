package org.vexor.node.cli.run;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.node.log.LineOutput;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.status.ConfigException;
import org.vexor.tpu.history.HistoryListener;
import picocli.CommandLine.Option;

/// The options that control the output of events.
final class EventsOption {
  @Option(
      names = "--events",
      paramLabel = "FILE|-",
      description = {
        "Append block, finality and transaction events to FILE as JSON lines, instead of printing them as text; - for standard output.",
        "SIGUSR1 reopens FILE, as does SIGHUP with --log or without a terminal"
      })
  private @Nullable String eventsDestination;

  @Option(
      names = "--no-slot-lines",
      description =
          "Do not print a text line for each slot; --quiet and --log-format json imply this. Does not affect --events")
  private boolean noSlotLines;

  /// The listener of the transactions that the node sends; set by [#open].
  HistoryListener transactions = HistoryListener.NONE;

  /// Opens the output for events, and adds the listeners that write to it to the node's
  /// configuration. With `--events`, the events are written as JSON. Otherwise they are printed as
  /// text lines to standard output, unless those lines are disabled.
  ///
  /// @param isTerse whether `--quiet` or `--log-format json` disables the text lines
  /// @return a handle that closes the output
  StatusOptions.ServiceHandle open(NodeConfig.Builder node, boolean isTerse)
      throws ConfigException {
    boolean json = eventsDestination != null;
    if (!json && (noSlotLines || isTerse)) {
      return () -> {};
    }
    try {
      // If the output queue overflows, lines are dropped and a marker line reports how many. The
      // last argument of `stdout` and of `file` formats that marker.
      LineOutput output =
          eventsDestination == null || eventsDestination.equals("-")
              ? LineOutput.stdout(
                  json ? LineOutput.JSON_MARKER : lostLines -> lostLines + " lines lost")
              : LineOutput.file(
                  "events",
                  PathConverter.convert("--events", eventsDestination),
                  LineOutput.JSON_MARKER);
      // Digests (SHA-256 hashes of a block's contents) are computed only for JSON events.
      //
      // JSON finality events use a writer whose flush waits up to a second for a write to a regular
      // file. This normally puts the event for a finalized block in the file before the ledger
      // records the block, so that a crash does not lose the event.
      var blocks = new BlockEvents(output.writer(), json);
      node.digests(json)
          .service(blocks)
          .listener(blocks)
          .listener(new FinalityEvents(json ? output.flushingWriter() : output.writer(), json));
      transactions = json ? new TransactionEvents(output) : transactions;
      if (json && !noSlotLines && !"-".equals(eventsDestination)) {
        node.service(new EventsNotice(String.valueOf(eventsDestination)));
      }
      return output::close;
    } catch (IOException e) {
      throw new ConfigException(
          "--events " + eventsDestination + " cannot be written: " + UserFile.reason(e), e);
    }
  }

  /// Logs why no line is printed for each block.
  private record EventsNotice(String file) implements Service {
    @Override
    public void prepare(NodeContext node) {
      node.log().info("--events: blocks are reported in " + file + " instead of standard output");
    }
  }
}
