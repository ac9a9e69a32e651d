package org.vexor.node.cli.localnet;

import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.List;
import org.vexor.localnet.Localnet;
import org.vexor.localnet.LocalnetListener;
import org.vexor.localnet.LocalnetOptions;
import org.vexor.localnet.LocalnetSummary;

/// Prints the progress and the summary of a localnet, which is a cluster that runs in this process.
/// The inherited methods receive the events of the running cluster. Not thread-safe.
public interface LocalnetOutput extends LocalnetListener {
  /// Called before the nodes start.
  default void prepare(LocalnetOptions options) {}

  /// Called before the first slot.
  void start(LocalnetOptions options, Localnet localnet);

  /// Called when the JSON-RPC server has started.
  ///
  /// @param address the HTTP address; WebSocket is served both on its port and on the next higher
  ///   port
  void rpc(InetSocketAddress address);

  /// Called after the last slot.
  ///
  /// @param failures the result of [LocalnetVerdict]
  void end(LocalnetSummary summary, List<String> failures);

  /// Returns the output that prints JSON lines if `json` is set, otherwise a live table if
  /// `isTerminal` is set, and otherwise plain text lines.
  static LocalnetOutput of(PrintWriter out, boolean json, boolean isTerminal) {
    if (json) {
      return new JsonLinesOutput(out);
    }
    return isTerminal ? new LiveTable(out) : new TextOutput(out);
  }
}
