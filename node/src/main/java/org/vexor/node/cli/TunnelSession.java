package org.vexor.node.cli;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.vexor.gateway.ip.BypassResolver;
import org.vexor.gateway.masque.ClientRow;
import org.vexor.gateway.masque.RefusalMeaning;
import org.vexor.gateway.masque.RefusedTunnel;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.link.MarkedSockets;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.run.StopSignal;
import org.vexor.packet.PortException;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.metrics.ProxyMetrics;
import org.vexor.serve.page.TrafficJson;
import org.vexor.serve.page.Watched;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// What the `vexor tunnel` commands have in common: a client that is kept, what is said of it, and
/// an end.
final class TunnelSession {
  private static final long LOOK_NS = 200_000_000;
  private static final int LOOKS_A_SECOND = 5;
  private static final int REMEMBERED = 1_000;
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

  /// What is said of the client stands by this one.
  private static final UdpTarget EVERYWHERE = new UdpTarget("*", Optional.empty(), 1);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private ProxyAccessOptions accessOptions = new ProxyAccessOptions();

  @Mixin private StatusOptions statusOptions = new StatusOptions();

  @Mixin private MetricsOption metricsOption = new MetricsOption();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many seconds (default: run until stopped)")
  private int seconds;

  @Option(names = "--json", description = "Print events as JSON lines")
  private boolean json;

  /// The ports of a command.
  interface Fronts extends AutoCloseable {
    /// Whether its programs have to know how large their datagrams may be.
    default boolean saysLargest() {
      return false;
    }

    /// Why no traffic passes even if the proxy is connected; empty while all is well.
    default Optional<String> problem() {
      return Optional.empty();
    }

    /// Counts of all of them by name.
    Map<String, Number> figures();

    @Override
    void close();
  }

  /// Opens the ports of a command.
  interface Opening {
    /// Opens them.
    ///
    /// @param session for what the ports have to say
    Fronts open(ProxyClient run, TunnelSession session);
  }

  /// What was said last of each target, so that the same is not said at each of its retries.
  private final Map<UdpTarget, String> said = new LinkedHashMap<>();

  private final RefusedTunnel refused = new RefusedTunnel();

  private PrintWriter out = new PrintWriter(PrintWriter.nullWriter());

  private final DatagramSizes sizes = new DatagramSizes();
  private PrintWriter err = new PrintWriter(PrintWriter.nullWriter());

  /// Runs until it is stopped.
  ///
  /// @throws UserException when something is wrong, or a port cannot be bound
  int run(PrintWriter output, PrintWriter messages, Opening opening) throws UserException {
    return run(output, messages, opening, ProxyClient::start);
  }

  /// As `run`, for a command that captures the host's traffic: connections to the proxy bypass it.
  int runMarked(PrintWriter output, PrintWriter messages, Opening opening) throws UserException {
    try (var sockets = new MarkedSockets(BypassResolver.MARK)) {
      return run(
          output,
          messages,
          opening,
          options -> ProxyClient.start(options, sockets, new BypassResolver(sockets)));
    } catch (IllegalStateException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  private int run(
      PrintWriter output,
      PrintWriter messages,
      Opening opening,
      Function<ClientOptions, ProxyClient> start)
      throws UserException {
    out = output;
    err = messages;
    // Finished only after the fronts have closed, since closing them restores the host.
    StopSignal stop = StopSignal.install(() -> {}, CLEANUP_TIMEOUT);
    try (ProxyClient run = start.apply(accessOptions.access().options())) {
      run.client().onStatus(this::proxy);
      try (Fronts fronts = opening.open(run, this)) {
        serve(run, fronts, stop, messages);
      }
    } catch (ConfigException | PortException | IllegalStateException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    } finally {
      stop.finished();
    }
    return 0;
  }

  private void serve(ProxyClient run, Fronts fronts, StopSignal stop, PrintWriter messages)
      throws UserException {
    var components = new Components();
    components.add(new ClientRow(run.client(), refused));
    components.add(
        () ->
            fronts.problem().stream()
                .map(why -> new ComponentStatus("Tunnel", State.OFF, why, "", ""))
                .toList());
    Supplier<Map<String, Number>> figures = fronts::figures;
    try (var _ = statusOptions.serve(components, run::engine, messages);
        var _ =
            metricsOption.serve(
                watched(components, figures),
                messages,
                components,
                Map.of("masque-packets", run.transport().loops(), "masque-tcp", run.tcpLoops()))) {
      long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      for (int look = 1;
          !stop.isRequested() && (seconds == 0 || System.nanoTime() < endNs);
          look++) {
        LockSupport.parkNanos(LOOK_NS);
        if (fronts.saysLargest()) {
          sizes.look(run.client().maxPayloadBytes()).ifPresent(this::largest);
        }
        if (look % LOOKS_A_SECOND == 0) {
          run.tick();
        }
      }
      summary(fronts.figures());
    }
  }

  private static Watched watched(Components components, Supplier<Map<String, Number>> figures)
      throws UserException {
    return new Watched(
        MetricsOption.feed("tunnel", components)
            .add("traffic", 2, () -> TrafficJson.of(figures.get())),
        new ProxyMetrics("vexor_tunnel_", figures),
        () -> components.worse(State.DEGRADED));
  }

  private void proxy(ClientStatus now) {
    if (now.phase() != ClientStatus.Phase.CLOSED) {
      boolean isDown =
          now.phase() == ClientStatus.Phase.UNREACHABLE
              || now.phase() == ClientStatus.Phase.DEGRADED;
      say(
          isDown ? Level.WARNING : Level.INFO,
          "proxy",
          Map.of("state", now.toString()),
          "proxy " + now);
    }
  }

  /// A port is there.
  ///
  /// @param leads where to
  void listening(String address, String leads) {
    say(
        "listen",
        Map.of("address", address, "leads", leads),
        address + " leads " + leads + " by " + accessOptions.access());
  }

  private void largest(int bytes) {
    say(
        "largest_datagram",
        Map.of("bytes", Integer.toString(bytes)),
        "datagrams of up to " + bytes + " bytes fit the tunnel");
  }

  /// A datagram was too large for its tunnel: said now and then, as there may be many.
  synchronized void tooLarge(UdpTarget target, int bytes, int largestBytes) {
    if (!sizes.isDue(System.nanoTime())) {
      return;
    }
    if (json) {
      printJson(
          "too_large",
          Map.of(
              "target", target.toString(),
              "bytes", Integer.toString(bytes),
              "largest", Integer.toString(largestBytes)));
    }
    if (!json || LogOptions.hasDestination(command)) {
      ProcessLog.of(err).named("tunnel").warn(DatagramSizes.dropped(target, bytes, largestBytes));
    }
  }

  /// What becomes of a tunnel, as far as its user has to know.
  void tunnel(UdpTarget target, TunnelState state) {
    refused.state(target, state);
    String what =
        switch (state) {
          case TunnelState.Refused refused -> refused.reason();
          case TunnelState.Lost lost -> "lost: " + lost.reason();
          case TunnelState.Opening _, TunnelState.Open _, TunnelState.Closed _ -> "";
        };
    if (state instanceof TunnelState.Open) {
      letIn();
    }
    if (isNews(isAboutUs(state) ? EVERYWHERE : target, what)) {
      say(
          Level.WARNING,
          "tunnel",
          Map.of("target", target.toString(), "state", what),
          "tunnel to " + target + ": " + what);
    }
  }

  /// Such a refusal concerns all targets alike.
  private static boolean isAboutUs(TunnelState state) {
    return state instanceof TunnelState.Refused refused
        && RefusalMeaning.of(refused.status(), refused.proxyStatus()) == RefusalMeaning.ABOUT_US;
  }

  private synchronized void letIn() {
    said.remove(EVERYWHERE);
  }

  private synchronized boolean isNews(UdpTarget target, String what) {
    if (what.isEmpty()) {
      return false;
    }
    if (said.size() >= REMEMBERED) {
      said.clear();
    }
    return !what.equals(said.put(target, what));
  }

  /// Reports an event at level INFO.
  void say(String event, Map<String, String> fields, String line) {
    say(Level.INFO, event, fields, line);
  }

  /// Reports an event: `fields` with `--json`, and `line` as text.
  synchronized void say(Level level, String event, Map<String, String> fields, String line) {
    if (json) {
      printJson(event, fields);
    }
    printText(level, line);
  }

  private void printJson(String event, Map<String, String> fields) {
    ObjectNode node = JsonNodeFactory.instance.objectNode().put("event", event);
    fields.forEach(node::put);
    out.println(node);
    out.flush();
  }

  private void printText(Level level, String line) {
    if (LogOptions.hasDestination(command)) {
      ProcessLog.of(err).named("tunnel").log(level, line);
    } else if (!json) {
      out.println(line);
      out.flush();
    }
  }

  private synchronized void summary(Map<String, Number> figures) {
    if (json) {
      ObjectNode node = JsonNodeFactory.instance.objectNode().put("event", "summary");
      figures.forEach((name, value) -> node.put(name, value.longValue()));
      out.println(node);
    } else {
      figures.forEach((name, value) -> printText(Level.INFO, "  %-28s %s".formatted(name, value)));
    }
    out.flush();
  }
}
