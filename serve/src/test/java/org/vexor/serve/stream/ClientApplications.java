package org.vexor.serve.stream;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// Runs the applications of `system-tests/yellowstone-clients`, and collects their output.
///
/// An application's arguments are a URL, a `from_slot` or `-`, and the names of its subscriptions.
/// A name is a comma-separated list of options. The application prints the lines `NAME transaction
/// SLOT HEX_SIGNATURE`, `NAME dead SLOT REASON` and `NAME error MESSAGE`.
final class ClientApplications implements AutoCloseable {
  /// Every combination of client, reconnection, commitment and filters.
  static final List<String> NAMES =
      Stream.of("rust,", "typescript,")
          .flatMap(name -> Stream.of(name, name + "reconnect,"))
          .flatMap(name -> Stream.of(name + "processed,", name + "finalized,"))
          .flatMap(
              name ->
                  Stream.of(
                          "transactions",
                          "transactions,meta",
                          "transactions,slots",
                          "transactions,meta,slots",
                          "blocks")
                      .map(filters -> name + filters))
          .toList();

  private final List<Process> processes = new ArrayList<>();
  private final Map<String, List<String>> linesByName = new ConcurrentHashMap<>();

  /// Starts the subscriptions in `names`, with the applications in the directory that the system
  /// property `vexor.clients` names.
  ClientApplications(int port, String fromSlot, List<String> names) throws IOException {
    Path directory = Path.of(System.getProperty("vexor.clients"));
    String url = "http://127.0.0.1:" + port;
    start("rust", names, directory + "/debug/yellowstone-subscriber", url, fromSlot);
    start("typescript", names, "node", directory + "/app/subscriber.cjs", url, fromSlot);
  }

  private void start(String client, List<String> names, String... command) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(command));
    names.stream().filter(name -> name.startsWith(client)).forEach(arguments::add);
    if (arguments.size() == command.length) {
      return;
    }
    Process process =
        new ProcessBuilder(arguments).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    processes.add(process);
    Thread.startVirtualThread(
        () ->
            process
                .inputReader()
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(parts -> lines(parts[0]).add(parts[1])));
  }

  /// The lines that a subscription has printed so far, without its name.
  List<String> lines(String name) {
    return linesByName.computeIfAbsent(name, _ -> new CopyOnWriteArrayList<>());
  }

  @Override
  public void close() {
    processes.forEach(process -> process.toHandle().destroyForcibly());
  }
}
