package org.vexor.node.cli.perf;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.vexor.base.Shutdown;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.perf.ControlMessage.Kind;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor perf send`: sends the bursts that the receiver requests, within its own limits.
@Command(
    name = "send",
    description = {
      "Send test traffic to 'vexor perf receive'.",
      "Example: vexor perf send 10.0.0.2:9000 --threads 4",
      "Without --rate, this can saturate the link. Attaching XDP can reset the NIC. The receiver prints the results."
    })
final class PerfSendCommand implements Callable<Integer> {
  private static final EngineOptions ENGINE =
      EngineOptions.ETHERNET.withFrames(4096, 2 * PacketGenerator.BATCH);
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_RATE = 1_000_000_000;
  private static final int PROBE_RATE = 200;
  private static final double PROBE_SECONDS = 0.05;

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "HOST:PORT", description = "Listen address of the receiver")
  private String receiver = "";

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "Duration of each backend's measurement, up to 60 (default ${DEFAULT-VALUE})")
  private double seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      defaultValue = "4",
      description =
          "Duration of the JIT warm-up before each measurement (default ${DEFAULT-VALUE})")
  private double warmUpSeconds;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      defaultValue = "18",
      description = "UDP payload size (default ${DEFAULT-VALUE}, a 64-byte frame over IPv4)")
  private int payloadBytes;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description = "Rate limit in packets per second (default: unlimited)")
  private int rate;

  @Option(
      names = "--flows",
      paramLabel = "N",
      defaultValue = "128",
      description =
          "Source ports, for RSS; rounded up to a multiple of the threads (default ${DEFAULT-VALUE})")
  private int flows;

  @Mixin private final PerfOptions options = new PerfOptions();
  @Mixin private final BackendOptions backend = new BackendOptions();

  private final List<PacketGenerator> generators = new ArrayList<>();

  @Override
  public Integer call() throws ConfigException, InterruptedException {
    OptionEffects.report(spec);
    PerfOptions.requireRange("--seconds", seconds, 0.1, ControlMessage.MAX_SECONDS);
    PerfOptions.requireRange("--warm-up", warmUpSeconds, 0, ControlMessage.MAX_SECONDS);
    PerfOptions.requireRange("--size", payloadBytes, 1, ENGINE.maxPayloadBytes());
    PerfOptions.requireRange("--rate", rate, 0, MAX_RATE);
    PerfOptions.requireRange("--flows", flows, 1, 512);
    Selection _ = options.selection(backend, Endpoint.loopback(0), ENGINE);
    InetSocketAddress address = ListenAddress.socketAddress("receiver", receiver);
    var target = new Target(address.getHostString(), address.getPort(), Target.Kind.STREAM);
    String fix = "start 'vexor perf receive' there, and allow TCP and UDP to its port";
    // Through a proxy, the TCP peer would not be the host that receives the packets.
    try (var connection = Connector.DIRECT.connect(target, ControlConnection.HANDSHAKE_TIMEOUT);
        var control = new ControlConnection(connection.socket())) {
      control.send(new ControlMessage(Kind.REQUEST, 0, (long) (seconds * 1e9)));
      var _ = control.read(ControlConnection.TIMEOUT, Kind.ACCEPT);
      fix = "check the link and the receiver's output";
      runTest(control);
      return 0;
    } catch (PortException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      ErrorLine.print(
          spec.commandLine().getErr(),
          "test with %s failed: %s; %s".formatted(target, e.getMessage(), fix));
      return 1;
    }
  }

  private void runTest(ControlConnection control)
      throws IOException, ConfigException, InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    Endpoint bind = control.local().withPort(0);
    Selection selection = options.selection(backend, bind, ENGINE);
    try (var threads = new PacketThreads(selection, options.threads, err)) {
      err.println("sending to " + control.peer() + " with " + threads.view.report().toText());
      err.flush();
      int ports = Math.ceilDiv(flows, threads.size());
      threads.start(
          options.cpus,
          engine -> {
            generators.add(new PacketGenerator(engine, bind, control.peer(), ports, payloadBytes));
            return generators.getLast();
          });
      int limit = rate == 0 ? MAX_RATE : rate;
      int measurementsLeft = PerfReceiveCommand.BACKENDS.size();
      int warmUpsLeft = measurementsLeft * ReceiveRound.WARM_UPS;
      while (true) {
        Kind kind = control.read(ControlConnection.TIMEOUT, Kind.values()).kind();
        if (kind == Kind.DONE) {
          return;
        } else if (kind == Kind.PROBE) {
          control.send(burst(control, threads, PROBE_SECONDS, Math.min(limit, PROBE_RATE)));
        } else if (kind == Kind.WARM_UP && warmUpsLeft-- > 0) {
          control.send(burst(control, threads, warmUpSeconds / ReceiveRound.WARM_UPS, limit));
        } else if (kind == Kind.MEASURE && measurementsLeft-- > 0) {
          ControlMessage sent = burst(control, threads, seconds, limit);
          control.send(sent);
          print(threads, sent);
        } else if (kind != Kind.HEARTBEAT) {
          throw new ProtocolException("unexpected control message " + kind);
        }
      }
    }
  }

  /// Sends until the time is over or heartbeats stop. Missing heartbeats end only the burst,
  /// because the burst itself can starve the control connection.
  private ControlMessage burst(
      ControlConnection control, PacketThreads threads, double burstSeconds, int limit)
      throws IOException, InterruptedException {
    long sentBefore = threads.view.counters().sent();
    long durationNs = (long) (burstSeconds * 1e9);
    long startNs = System.nanoTime();
    var burst = new PacketGenerator.Burst(startNs, durationNs, limit / 1e9 / threads.size());
    generators.forEach(generator -> generator.setBurst(burst));
    while (System.nanoTime() - startNs < durationNs
        && control.poll(HEARTBEAT_TIMEOUT, Kind.HEARTBEAT).isPresent()) {
      threads.checkFailure();
    }
    long endNs = System.nanoTime();
    generators.forEach(generator -> generator.setBurst(new PacketGenerator.Burst(startNs, 0, 0)));
    for (PacketGenerator generator : generators) {
      while (!generator.isIdle() && System.nanoTime() - endNs < Shutdown.TIMEOUT.toNanos()) {
        Thread.sleep(1);
      }
    }
    long sent = threads.view.counters().sent() - sentBefore;
    return new ControlMessage(Kind.SENT, sent, Math.min(durationNs, endNs - startNs));
  }

  private void print(PacketThreads threads, ControlMessage sent) {
    PrintWriter out = spec.commandLine().getOut();
    long sentRate = sent.perSecond(sent.packets());
    if (options.json) {
      out.println(threads.toJson().put("sent", sent.packets()).put("sent_per_second", sentRate));
    } else {
      String label = threads.view.report().backend().label();
      out.printf("sent %,d packets with %s, %,d packets/s%n", sent.packets(), label, sentRate);
    }
    out.flush();
  }
}
