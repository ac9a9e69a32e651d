package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.vexor.node.aggregate.Aggregator;
import org.vexor.node.http.HttpPort;
import org.vexor.node.run.StopSignal;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.Components;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor aggregate`: many nodes on one page.
@Command(
    name = "aggregate",
    description = {
      "Show many nodes on one page, and give their metrics to Prometheus with a label 'node' each.",
      "Nodes behind NATs and firewalls report by a connection that they open: --report-to"
          + " http://HOST:PORT of 'run', 'localnet' and 'proxy'.",
      "Its page and metrics are for those who have the token, if there is one.",
      "Runs until Ctrl-C or SIGTERM.",
      ""
    },
    mixinStandardHelpOptions = true)
final class AggregateCommand implements Callable<Integer> {
  private static final int SHORTEST_TOKEN = 16;
  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(200);

  @Option(
      names = "--listen",
      paramLabel = "[ADDR:]PORT",
      required = true,
      description =
          "where nodes report, and where the page is; without ADDR for this host only; for others"
              + " --token is needed")
  private String listen = "";

  @Option(
      names = "--token",
      paramLabel = "FILE",
      description =
          "a file with the word that nodes have to show (--report-token), Prometheus as bearer token, and browsers as password of any name")
  private @Nullable Path token;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws UserException {
    PrintWriter out = spec.commandLine().getOut();
    StopSignal stop = StopSignal.install(() -> {});
    try (var feed = MetricsOption.feed("aggregate", new Components())) {
      InetSocketAddress address = MetricsOption.address(listen);
      Optional<String> secret = ReportOptions.secret("--token", token);
      boolean isOurs = address.getAddress().isLoopbackAddress();
      if (!isOurs && secret.filter(word -> word.length() >= SHORTEST_TOKEN).isEmpty()) {
        throw new UserException(
            "--listen %s is reached by others: give --token FILE with %d characters or more; openssl rand -hex 32 makes some"
                .formatted(listen, SHORTEST_TOKEN));
      }
      try (var port = HttpPort.start(new Aggregator(secret, feed).site(), address)) {
        Endpoint at = Endpoint.of(port.address());
        out.println("  dashboard     http://%s/".formatted(at));
        out.println("  metrics       http://%s/metrics".formatted(at));
        out.println("  nodes report  --report-to http://%s".formatted(at));
        out.flush();
        while (!stop.isRequested()) {
          LockSupport.parkNanos(LOOK_NS);
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new UserException("--listen " + listen + ": " + e.getMessage(), e);
    } finally {
      stop.finished();
    }
    return 0;
  }
}
