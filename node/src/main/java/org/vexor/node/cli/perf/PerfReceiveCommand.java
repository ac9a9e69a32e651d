package org.vexor.node.cli.perf;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.perf.ControlMessage.Kind;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor perf receive`: accepts one test, and runs a [ReceiveRound] for each backend.
@Command(
    name = "receive",
    description = {
      "Measure the packet rate, loss and CPU use of each backend.",
      "Example: vexor perf receive --listen 10.0.0.2:9000 --threads 4",
      "Waits up to 10 minutes for one 'vexor perf send', measures UDP, io_uring and AF_XDP in turn, or only --backend, and exits. Attaching XDP can reset the NIC."
    })
final class PerfReceiveCommand implements Callable<Integer> {
  /// AF_XDP is last, because detaching it can reset the link.
  static final List<BackendPreference> BACKENDS =
      List.of(BackendPreference.UDP, BackendPreference.IO_URING, BackendPreference.AF_XDP);

  private static final EngineOptions ENGINE = EngineOptions.ETHERNET.withFrames(16_384, 64);
  private static final Duration ACCEPT_TIMEOUT = Duration.ofMinutes(10);

  @Spec private CommandSpec spec;

  @Option(
      names = "--listen",
      required = true,
      paramLabel = "ADDR:PORT",
      description = "TCP and UDP listen address; port 0 selects a free port")
  private String listen = "";

  @Mixin private final PerfOptions options = new PerfOptions();
  @Mixin private final BackendOptions backend = new BackendOptions();

  @Override
  public Integer call() throws ConfigException, InterruptedException {
    OptionEffects.report(spec);
    InetSocketAddress address = ListenAddress.socketAddress("--listen", listen);
    Selection _ = options.selection(backend, Endpoint.of(address), ENGINE);
    PrintWriter err = spec.commandLine().getErr();
    try {
      return acceptTest(address, err) ? 0 : 1;
    } catch (IOException e) {
      ErrorLine.print(
          err,
          "test on %s failed: %s; check the link and the output of 'vexor perf send'"
              .formatted(listen, e.getMessage()));
      return 1;
    }
  }

  /// Runs the test of the first peer with a valid request, and returns whether it had a result.
  @SuppressWarnings("try") // The listener is closed as soon as a test is accepted.
  private boolean acceptTest(InetSocketAddress address, PrintWriter err)
      throws IOException, ConfigException, InterruptedException {
    try (ServerSocket server = ServerSocketChannel.open().socket()) {
      try {
        server.bind(address);
      } catch (IOException e) {
        throw new ConfigException(
            "cannot bind %s (--listen): %s; use a local address and a free port"
                .formatted(listen, e.getMessage()),
            e);
      }
      err.println("listening on " + Endpoint.of(address).withPort(server.getLocalPort()));
      long deadlineNs = System.nanoTime() + ACCEPT_TIMEOUT.toNanos();
      while (deadlineNs - System.nanoTime() > 0) {
        err.flush();
        server.setSoTimeout((int) Math.max(1, (deadlineNs - System.nanoTime()) / 1_000_000));
        try (var control = new ControlConnection(server.accept())) {
          ControlMessage request;
          try {
            request = control.read(ControlConnection.HANDSHAKE_TIMEOUT, Kind.REQUEST);
          } catch (IOException e) {
            err.println("rejected " + control.peer() + ": " + e.getMessage());
            continue;
          }
          server.close();
          err.println("accepted a test from " + control.peer());
          err.flush();
          return runTest(control, request.durationNs(), err);
        }
      }
      throw new SocketTimeoutException("Accept timed out");
    }
  }

  private boolean runTest(ControlConnection control, long durationNs, PrintWriter err)
      throws IOException, ConfigException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    Selection selection = options.selection(backend, control.local(), ENGINE);
    BackendPreference requested = selection.preference();
    control.send(Kind.ACCEPT);
    boolean hasResult = false;
    for (var preference : requested == BackendPreference.AUTO ? BACKENDS : List.of(requested)) {
      Backend expected = preference.backend().orElseThrow();
      // Forcing AF_XDP would permit generic XDP, which slows all traffic of the interface.
      Selection round =
          selection.withPreference(expected == Backend.AF_XDP ? requested : preference);
      try (var threads = new PacketThreads(round, options.threads, err)) {
        RoundResult result = new ReceiveRound(control, threads, expected).run(options, durationNs);
        out.println(options.json ? result.toJson() : result.toText());
        hasResult = true;
      } catch (PortException e) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("backend", expected.label());
        json.put("available", false).put("reason", e.outcome()).put("fix", e.remedy());
        String fix = e.remedy().isEmpty() ? "" : "\n  fix: " + e.remedy();
        out.println(options.json ? json : expected.label() + ": unavailable: " + e.outcome() + fix);
      }
      out.flush();
    }
    control.send(Kind.DONE);
    return hasResult;
  }
}
