package org.vexor.node.cli.gossip;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.node.cli.common.GossipNodeOptions;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.process.StopSignal;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor gossip serve`: runs a gossip entrypoint.
@Command(
    name = "serve",
    description = {
      "Run a gossip entrypoint, with IP echo on the same TCP port.",
      "Example: vexor gossip serve --listen 127.0.0.1:8001 --shred-version 1",
      "Runs until Ctrl-C or SIGTERM, or for --seconds, then prints its counters."
    },
    mixinStandardHelpOptions = true)
final class GossipServeCommand implements Callable<Integer> {
  private static final long POLL_INTERVAL_NS = 100_000_000;

  @Option(
      names = {"--listen", "--bind"},
      paramLabel = "ADDR:PORT",
      required = true,
      description = "Gossip address to bind and advertise; must not be 0.0.0.0")
  private String bind = "";

  @Option(
      names = "--shred-version",
      paramLabel = "VERSION",
      required = true,
      description = "Shred version of the cluster, 1 to 65535")
  private int shredVersion;

  @Option(
      names = "--entrypoint",
      paramLabel = "HOST:PORT",
      description = "Another gossip entrypoint of the cluster; repeatable")
  private List<String> entrypoints = List.of();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many seconds (default: run until stopped)")
  private int seconds;

  @Mixin private GossipNodeOptions nodeOptions = new GossipNodeOptions();

  @Spec private CommandSpec spec;

  GossipServeCommand() {}

  @Override
  public Integer call() throws UserException {
    if (shredVersion < 1 || shredVersion > 0xffff) {
      throw new UserException("--shred-version " + shredVersion + " is not between 1 and 65535");
    }
    Endpoint local = GossipNodeOptions.endpoint("--listen", bind);
    if (local.isAnyLocal()) {
      throw new UserException(
          "--listen "
              + bind
              + ": cannot advertise a wildcard address; use one that peers can reach");
    }
    var options =
        GossipOptions.of(
            shredVersion,
            Map.of(SocketKey.GOSSIP, local),
            TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
            GossipNodeOptions.entrypoints(entrypoints));
    try (GossipService service =
            GossipService.start(
                PacketEngines.local(EngineOptions.DEFAULT),
                PortOptions.bind(local),
                nodeOptions.keypair(),
                options,
                GossipListener.NONE,
                nodeOptions.contactFile());
        IpEchoServer echo =
            IpEchoServer.start(service.node().port().localEndpoint(), shredVersion)) {
      serve(service.node().port().localEndpoint(), echo, service);
    } catch (PortException | IOException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
    return 0;
  }

  /// Prints the peer count whenever it changes, until the service stops, a signal arrives or
  /// `--seconds` have passed. Then prints the counters.
  private void serve(Endpoint local, IpEchoServer echo, GossipService service) {
    PrintWriter out = spec.commandLine().getOut();
    StopSignal stop = StopSignal.install(() -> {});
    out.println("gossip and IP echo on " + local + ", shred version " + shredVersion);
    out.flush();
    long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    int printedPeerCount = 0;
    while (service.isRunning()
        && !stop.isRequested()
        && (seconds == 0 || System.nanoTime() < endNs)) {
      int peers = service.node().contacts().size();
      if (peers != printedPeerCount) {
        out.println("gossip: " + peers + " peers");
        out.flush();
        printedPeerCount = peers;
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    out.println("IP echo answered " + echo.answered() + ", refused " + echo.refused());
    out.println("gossip " + service.node().counters().all());
    out.flush();
    stop.finished();
  }
}
