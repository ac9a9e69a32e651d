package org.vexor.node.cli.shreds;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor shreds replay`: sends a capture over UDP.
@Command(
    name = "replay",
    description = {
      "Send a shred capture over UDP at a constant rate.",
      "Example: vexor shreds replay shreds.pcap --to 127.0.0.1:9004 --loss 0.1"
    })
final class ReplayCommand implements Callable<Integer>, OptionEffects.Conditional {
  /// The default rate in datagrams per second. It is low enough for a receiver whose socket buffer
  /// has the default size.
  private static final String DEFAULT_RATE = "10000";

  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      converter = CaptureFiles.Name.class,
      description = "Capture file to send")
  private Path file;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "HOST:PORT",
      description = "Destination UDP address, such as 127.0.0.1:9004")
  private String destinationArgument;

  @Option(
      names = "--rate",
      paramLabel = "PPS",
      defaultValue = DEFAULT_RATE,
      description = "Datagrams per second; 0 is unlimited (default ${DEFAULT-VALUE})")
  private int datagramsPerSecond;

  @Option(
      names = "--loss",
      paramLabel = "FRACTION",
      defaultValue = "0",
      description =
          "Fraction of the datagrams to omit as injected packet loss, 0 to 1 (default ${DEFAULT-VALUE})")
  private double lossFraction;

  @Option(names = "--shuffle", description = "Send the datagrams in random order")
  private boolean shuffle;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed for --loss and --shuffle (default ${DEFAULT-VALUE})")
  private long seed;

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(shuffle || lossFraction != 0, "without --loss or --shuffle", "--seed");
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    if (datagramsPerSecond < 0) {
      throw usageError("--rate " + datagramsPerSecond + ": must not be negative");
    }
    if (!(lossFraction >= 0 && lossFraction <= 1)) {
      throw usageError("--loss " + lossFraction + ": must be between 0 and 1");
    }
    Endpoint destination = destination();
    var datagrams = CaptureFiles.readAll(file, spec.commandLine().getErr());
    ReplayPlan plan = ReplayPlan.create(datagrams, lossFraction, shuffle, seed);
    long startNs = System.nanoTime();
    TrafficCounters counters = send(plan, destination);
    double seconds = (System.nanoTime() - startNs) / 1e9;

    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "sent %d of %d datagrams to %s in %.2f s; injected loss %d (seed %d)%n",
        counters.sent(), datagrams.size(), destination, seconds, plan.lost(), seed);
    counters.drops().forEach((reason, count) -> out.printf("dropped %s %d%n", reason, count));
    long unsent = plan.datagrams().size() - counters.sent();
    if (unsent > 0) {
      throw new ConfigException(unsent + " datagrams could not be sent to " + destination);
    }
    return 0;
  }

  private Endpoint destination() {
    Endpoint destination;
    try {
      destination = Endpoint.parse(destinationArgument);
    } catch (IllegalArgumentException e) {
      throw usageError("--to: " + e.getMessage());
    }
    if (destination.port() == 0) {
      throw usageError(
          "--to " + destinationArgument + ": cannot send to port 0; use the receiver's port");
    }
    return destination;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /// Sends the datagrams of `plan` from an ephemeral UDP port, and returns that port's counters.
  private TrafficCounters send(ReplayPlan plan, Endpoint destination) throws ConfigException {
    // The engine only sends, so it gets just 2 receive buffers (frames), and 64 send buffers.
    try (PacketEngine engine =
        new ChannelEngine(
            EngineOptions.DEFAULT
                .withMaxPayloadBytes(EngineOptions.MAX_UDP_PAYLOAD_BYTES)
                .withFrames(2, 64))) {
      PacketPort port =
          engine.open(PortOptions.bind(destination.anyLocal()), (from, datagram) -> {});
      new PacedSender(engine, port, System::nanoTime, LockSupport::parkNanos)
          .send(plan.datagrams(), destination, datagramsPerSecond);
      return port.counters();
    } catch (PortException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }
}
