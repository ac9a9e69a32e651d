package org.vexor.node.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.front.FrontLimits;
import org.vexor.masque.front.FrontListener;
import org.vexor.masque.front.UdpFront;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor tunnel udp`: local UDP ports, each for a target behind the proxy.
@Command(
    name = "udp",
    description = {
      "Forward local UDP ports through a proxy (CONNECT-UDP).",
      "Example: vexor tunnel udp --proxy proxy.example:443 --auth credentials --target 192.0.2.7:53 --listen 127.0.0.1:5353",
      "Repeat --target and --listen for more ports. Each local sender gets its own tunnel, which reconnects automatically."
    },
    mixinStandardHelpOptions = true)
final class TunnelUdpCommand implements Callable<Integer> {
  /// One port.
  static final class Pair {
    @Option(
        names = "--target",
        paramLabel = "HOST:PORT",
        required = true,
        description = "Destination of the forwarded datagrams; the proxy resolves its name")
    private String target = "";

    @Option(
        names = "--listen",
        paramLabel = "ADDR:PORT",
        required = true,
        description = "Local UDP address that is forwarded to --target")
    private String listen = "";
  }

  @ArgGroup(exclusive = false, multiplicity = "1..*")
  private List<Pair> pairs = new ArrayList<>();

  @Option(
      names = "--tunnels",
      paramLabel = "N",
      defaultValue = "1024",
      description = "Maximum number of local senders per port (default: ${DEFAULT-VALUE})")
  private int tunnels;

  @Mixin private TunnelSession session = new TunnelSession();

  @Spec private CommandSpec spec;

  TunnelUdpCommand() {}

  private record Port(UdpTarget target, Endpoint listen) {}

  @Override
  public Integer call() throws UserException {
    if (tunnels < 1) {
      throw new UserException("--tunnels " + tunnels + ": must be at least 1");
    }
    var ports = new ArrayList<Port>();
    for (Pair pair : pairs) {
      try {
        ports.add(new Port(UdpTarget.of(pair.target), Endpoint.parse(pair.listen)));
      } catch (IllegalArgumentException e) {
        throw new UserException(String.valueOf(e.getMessage()), e);
      }
    }
    FrontLimits limits = FrontLimits.DEFAULT.withTunnels(tunnels);
    return session.run(
        spec.commandLine().getOut(),
        spec.commandLine().getErr(),
        (run, told) -> new UdpFronts(run, told, ports, limits));
  }

  /// What the fronts have to say.
  private record Told(TunnelSession session) implements FrontListener {
    @Override
    public void state(UdpTarget target, TunnelState state) {
      session.tunnel(target, state);
    }

    @Override
    public void tooLarge(UdpTarget target, int bytes, int largestBytes) {
      session.tooLarge(target, bytes, largestBytes);
    }
  }

  private static final class UdpFronts implements TunnelSession.Fronts {
    private final List<UdpFront> fronts = new ArrayList<>();

    private UdpFronts(ProxyClient run, TunnelSession told, List<Port> ports, FrontLimits limits) {
      try {
        for (Port port : ports) {
          UdpFront front =
              UdpFront.start(
                  run.transport(),
                  run.client(),
                  port.target(),
                  port.listen().toSocketAddress(),
                  limits,
                  new Told(told));
          fronts.add(front);
          told.listening(Endpoint.of(front.address()).toString(), "to " + port.target());
        }
      } catch (IllegalStateException e) {
        close();
        throw e;
      }
    }

    @Override
    public boolean saysLargest() {
      return true;
    }

    @Override
    public Map<String, Number> figures() {
      var sums = new LinkedHashMap<String, Number>();
      for (UdpFront front : fronts) {
        front
            .counters()
            .figures()
            .forEach(
                (name, value) -> sums.merge(name, value, (a, b) -> a.longValue() + b.longValue()));
      }
      return sums;
    }

    @Override
    public void close() {
      fronts.forEach(UdpFront::close);
    }
  }
}
