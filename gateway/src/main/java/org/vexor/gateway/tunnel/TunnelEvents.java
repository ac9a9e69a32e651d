package org.vexor.gateway.tunnel;

import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.vexor.gateway.masque.RefusalCause;
import org.vexor.gateway.masque.RequestHealth;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.local.TunnelObserver;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// Turns a tunnel's state changes into events for the user, without repetitions. Thread-safe.
public final class TunnelEvents implements TunnelObserver {
  /// The name of the event for a datagram that exceeded the tunnel's maximum size.
  public static final String TOO_LARGE = "too_large";

  private static final int MAX_TARGETS = 1_000;

  /// The key for a refusal of the client itself, which concerns all targets.
  private static final UdpTarget ANY_TARGET = new UdpTarget("*", Optional.empty(), 1);

  private final String proxy;
  private final Consumer<Event> sink;
  private final Map<UdpTarget, String> lastReported = new HashMap<>();
  private final RequestHealth requests = new RequestHealth(System::nanoTime);
  private final LongAdder tcpSuccesses = new LongAdder();
  private final DatagramSizes sizes = new DatagramSizes();

  /// Something to report.
  ///
  /// @param fields the event in JSON output
  /// @param text the event in text output
  public record Event(Level level, String name, Map<String, String> fields, String text) {}

  /// @param proxy its address, for messages
  /// @param sink called by one thread at a time
  public TunnelEvents(String proxy, Consumer<Event> sink) {
    this.proxy = proxy;
    this.sink = sink;
  }

  RequestHealth requests() {
    return requests;
  }

  @Override
  public void tcpResponse(String target, ResponseHead response) {
    if (response.isSuccess()) {
      tcpSuccesses.increment();
    }
    requests.onTcpResponse(target, response);
  }

  @Override
  public void tcpData() {
    tcpSuccesses.increment();
  }

  /// A counter that grows when the proxy grants a TCP tunnel, or bytes arrive through one.
  long tcpSuccesses() {
    return tcpSuccesses.sum();
  }

  synchronized void emit(Level level, String name, Map<String, String> fields, String text) {
    sink.accept(new Event(level, name, fields, text));
  }

  void onProxyStatus(ClientStatus status) {
    if (status.phase() != ClientStatus.Phase.CLOSED) {
      boolean isDown =
          status.phase() == ClientStatus.Phase.UNREACHABLE
              || status.phase() == ClientStatus.Phase.DEGRADED;
      emit(
          isDown ? Level.WARNING : Level.INFO,
          "proxy",
          Map.of("state", status.toString()),
          "proxy " + status);
    }
  }

  void onListening(InetSocketAddress local, String destination) {
    String address = Endpoint.of(local).toString();
    emit(
        Level.INFO,
        "listen",
        Map.of("address", address, "leads", destination),
        address + " leads " + destination + " by " + proxy);
  }

  synchronized void sampleDatagramSize(int maxBytes) {
    sizes
        .sample(maxBytes)
        .ifPresent(
            bytes ->
                emit(
                    Level.INFO,
                    "largest_datagram",
                    Map.of("bytes", Integer.toString(bytes)),
                    "datagrams of up to " + bytes + " bytes fit the tunnel"));
  }

  @Override
  public synchronized void tooLarge(UdpTarget target, int bytes, int largestBytes) {
    if (sizes.isWarningDue(System.nanoTime())) {
      emit(
          Level.WARNING,
          TOO_LARGE,
          Map.of(
              "target",
              target.toString(),
              "bytes",
              Integer.toString(bytes),
              "largest",
              Integer.toString(largestBytes)),
          DatagramSizes.dropWarning(target, bytes, largestBytes));
    }
  }

  @Override
  public void udpState(UdpTarget target, UdpTunnel tunnel, TunnelState state) {
    state(target, state);
    requests.onState(target, state);
    // A flow that has had a response is only being reopened.
    if (state instanceof TunnelState.Open && tunnel.counters().received() == 0) {
      requests.onNewFlow(target);
    }
  }

  @Override
  public synchronized void state(UdpTarget target, TunnelState state) {
    switch (state) {
      case TunnelState.Refused refused -> {
        boolean concernsClient =
            RefusalCause.of(refused.status(), refused.proxyStatus()) == RefusalCause.CREDENTIALS;
        warnOnce(concernsClient ? ANY_TARGET : target, target, refused.reason());
      }
      case TunnelState.Lost lost -> warnOnce(target, target, "lost: " + lost.reason());
      case TunnelState.Open _ -> lastReported.remove(ANY_TARGET);
      case TunnelState.Opening _, TunnelState.Closed _ -> {}
    }
  }

  private void warnOnce(UdpTarget key, UdpTarget target, String reason) {
    if (lastReported.size() >= MAX_TARGETS) {
      lastReported.clear();
    }
    if (!reason.equals(lastReported.put(key, reason))) {
      emit(
          Level.WARNING,
          "tunnel",
          Map.of("target", target.toString(), "state", reason),
          "tunnel to " + target + ": " + reason);
    }
  }
}
