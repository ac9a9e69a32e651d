package org.vexor.node.cli.gossip;

import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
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
import org.vexor.node.cli.options.ClusterOption;
import org.vexor.node.cli.options.GossipNodeOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.cli.startup.EntrypointPorts;
import org.vexor.node.process.StopSignal;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor gossip serve`: runs a gossip entrypoint. It includes an IP echo server, from which a
/// joining node learns its own public IP address and the cluster's shred version.
@Command(
    name = "serve",
    description = {
      "Run a gossip entrypoint, with an IP echo server on the TCP port of the same number.",
      "Example: vexor gossip serve --listen 127.0.0.1:8001 --shred-version 1",
      "Runs until Ctrl-C or SIGTERM, or for --seconds, then prints its counters."
    })
final class GossipServeCommand implements Callable<Integer> {
  private static final long POLL_INTERVAL_NS = 100_000_000;

  @Option(
      names = "--listen",
      paramLabel = "ADDR:PORT",
      required = true,
      description = "Gossip address to bind and advertise; must not be 0.0.0.0")
  private String listenAddress = "";

  @Option(
      names = "--shred-version",
      paramLabel = "VERSION",
      required = true,
      description = "Shred version of the cluster, 1 to 65535")
  private int shredVersion;

  @Mixin private final ClusterOption cluster = new ClusterOption();

  @Option(
      names = "--entrypoint",
      paramLabel = "HOST:PORT",
      description = "Another gossip entrypoint of the cluster; repeatable")
  private List<String> entrypoints = List.of();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many seconds (default 0, which runs until stopped)")
  private int durationSeconds;

  @Mixin private GossipNodeOptions nodeOptions = new GossipNodeOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    if (shredVersion < 1 || shredVersion > 0xffff) {
      throw new ConfigException("--shred-version " + shredVersion + " is not between 1 and 65535");
    }
    if (durationSeconds < 0) {
      throw new ConfigException("--seconds " + durationSeconds + ": must not be negative");
    }
    Endpoint localAddress = GossipNodeOptions.endpoint("--listen", listenAddress);
    if (localAddress.isAnyLocal()) {
      throw new ConfigException(
          "--listen "
              + listenAddress
              + ": cannot advertise a wildcard address; use one that peers can reach");
    }
    AddressWait.of(spec).await();
    var options =
        GossipOptions.of(
            shredVersion,
            Map.of(SocketKey.GOSSIP, localAddress),
            TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
            GossipNodeOptions.resolveEntrypoints(cluster.entrypoints(entrypoints, List.of())));
    var ports =
        new EntrypointPorts<>(
            () ->
                GossipService.open(
                    PacketEngines.local(EngineOptions.ETHERNET),
                    PortOptions.bind(localAddress),
                    nodeOptions.keypair(),
                    options,
                    GossipListener.NONE,
                    nodeOptions.contactFile(),
                    System::nanoTime,
                    System::currentTimeMillis,
                    new SecureRandom()),
            service -> service.node().port().localEndpoint(),
            _ -> shredVersion,
            GossipService::close);
    try {
      var opened = ports.open(localAddress.port() == 0 ? EntrypointPorts.EPHEMERAL_ATTEMPTS : 1);
      try (GossipService service = opened.gossip();
          IpEchoServer ipEcho = opened.ipEcho()) {
        // Started last, so that a discarded service sends nothing and saves no contacts.
        service.startThreads();
        serve(service.node().port().localEndpoint(), ipEcho, service);
      }
    } catch (PortException | IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    return 0;
  }

  /// Prints the peer count whenever it changes, until the service stops, a signal arrives or
  /// `--seconds` have passed. Then prints the counters.
  private void serve(Endpoint localAddress, IpEchoServer ipEcho, GossipService service) {
    PrintWriter out = spec.commandLine().getOut();
    StopSignal stopSignal = StopSignal.install(() -> {});
    out.println("gossip and IP echo on " + localAddress + ", shred version " + shredVersion);
    out.flush();
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(durationSeconds);
    int printedPeerCount = 0;
    while (service.isRunning()
        && !stopSignal.isRequested()
        && (durationSeconds == 0 || System.nanoTime() < deadlineNs)) {
      int peerCount = service.node().contacts().size();
      if (peerCount != printedPeerCount) {
        out.println("gossip: " + peerCount + " peers");
        out.flush();
        printedPeerCount = peerCount;
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    out.println("IP echo answered " + ipEcho.answered() + ", refused " + ipEcho.refused());
    out.println("gossip " + service.node().counters().all());
    out.flush();
    stopSignal.markFinished();
  }
}
