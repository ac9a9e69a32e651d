package org.vexor.gateway.masque;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.gateway.masque.ProxyVerdict.Kind;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.ProbeRequest;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.runtime.health.Problem;

/// Continuously checks a node's proxy: the connection, and a [TunnelHealth] whose traffic is the
/// responses of an echo server, if one is configured. Runs on one executor thread; the accessors
/// are thread-safe.
final class ProxyHealthCheck implements TunnelListener {
  private static final long POLL_INTERVAL_MS = 50;

  /// The interval of echo requests while a response is outstanding.
  private static final long ECHO_RETRY_NS = 200_000_000L;

  private static final long ECHO_INTERVAL_NS = 2_000_000_000L;

  /// How long an echo response may be overdue before the target counts as silent.
  private static final long ECHO_TIMEOUT_NS = 3_000_000_000L;

  private final MasqueClient client;
  private final ScheduledExecutorService executor;
  private final ProxyProbe probe;
  private final TunnelHealth health;
  private final Consumer<ProxyVerdict> onChange;
  private final Optional<UdpTunnel> echoTunnel;
  private final Optional<Problem> noEcho;
  private final AtomicLong responses = new AtomicLong();
  private volatile long respondedNs;
  private volatile long roundTripNs = -1;
  private volatile long expectedToken;
  private volatile long sentNs;
  private volatile ProxyVerdict verdict = ProxyVerdict.UNKNOWN;
  private ProxyVerdict reported = ProxyVerdict.UNKNOWN;
  private long openSinceNs;
  private boolean wasOpen;
  private volatile boolean isRunning;

  /// @param clockNs the clock of the [TunnelHealth]
  /// @param onChange called on the executor when the kind or the HTTP version changes
  ProxyHealthCheck(
      MasqueClient client,
      Optional<UdpTarget> echo,
      ScheduledExecutorService executor,
      LongSupplier clockNs,
      Consumer<ProxyVerdict> onChange) {
    this.client = client;
    this.executor = executor;
    this.onChange = onChange;
    probe = ProxyProbe.ofTargets(client, List.of(echo.orElse(ProbeRequest.NO_TARGET)));
    health = new TunnelHealth(client, probe, "--masque-auth", clockNs);
    echoTunnel = echo.map(target -> client.open(target, this));
    noEcho =
        echo.map(target -> new Problem("no echo response from " + target, health.doctorAction()));
    probe.onResult(this::checkIfUnknown);
    client.onStatus(_ -> checkIfUnknown());
    isRunning = true;
    var _ =
        executor.scheduleWithFixedDelay(this::check, 0, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  TunnelHealth health() {
    return health;
  }

  ProxyVerdict verdict() {
    return verdict;
  }

  /// The round-trip time of the last echo; empty before the first.
  OptionalLong roundTripNs() {
    long now = roundTripNs;
    return now < 0 ? OptionalLong.empty() : OptionalLong.of(now);
  }

  /// The number of echo responses.
  long responses() {
    return responses.get();
  }

  @Override
  public void payload(UdpTunnel from, ByteBuf payload) {
    if (payload.readableBytes() == Long.BYTES
        && payload.getLong(payload.readerIndex()) == expectedToken) {
      long nowNs = System.nanoTime();
      expectedToken = 0;
      roundTripNs = nowNs - sentNs;
      respondedNs = nowNs;
      responses.incrementAndGet();
      checkIfUnknown();
    }
  }

  @Override
  public void state(UdpTunnel of, TunnelState state) {
    checkIfUnknown();
  }

  /// Skips the poll interval until the first result, to speed up start-up.
  private void checkIfUnknown() {
    if (isRunning && verdict.kind() == Kind.TRYING) {
      executor.execute(this::check);
    }
  }

  private void check() {
    long nowNs = System.nanoTime();
    ProxyVerdict now = evaluate(nowNs);
    verdict = now;
    if (isRunning && now.kind() != Kind.TRYING && !now.hasSameState(reported)) {
      reported = now;
      onChange.accept(now);
    }
  }

  private ProxyVerdict evaluate(long nowNs) {
    ClientStatus status = client.status();
    boolean open = echoTunnel.filter(each -> each.state() instanceof TunnelState.Open).isPresent();
    if (open && !wasOpen) {
      openSinceNs = nowNs;
      sentNs = nowNs - ECHO_INTERVAL_NS;
      respondedNs = nowNs - ECHO_INTERVAL_NS;
    }
    wasOpen = open;
    boolean _ = health.poll(responses.get(), open ? noEcho : Optional.empty());
    if (status.version().isEmpty()) {
      return status.phase() == ClientStatus.Phase.CONNECTING
          ? ProxyVerdict.UNKNOWN
          : new ProxyVerdict(Kind.UNREACHABLE, Optional.empty(), status.reason());
    }
    if (open) {
      return evaluateEcho(echoTunnel.orElseThrow(), status, nowNs);
    }
    boolean isAccepted = probe.result().orElse(null) instanceof ProxyProbe.Result.Accepted;
    if (probe.result().orElse(null) instanceof ProxyProbe.Result.Refused refused) {
      return refused(status, refused);
    }
    Optional<Problem> problem = health.problem();
    if (problem.isPresent() && verdict.isUsable()) {
      return new ProxyVerdict(Kind.SILENT, status.version(), problem.get().reason());
    }
    if (isAccepted && (echoTunnel.isEmpty() || verdict.kind() == Kind.REFUSED)) {
      return healthy(status);
    }
    return verdict.isUsable() ? verdict : ProxyVerdict.UNKNOWN;
  }

  private static ProxyVerdict healthy(ClientStatus status) {
    boolean best = status.phase() == ClientStatus.Phase.READY;
    return new ProxyVerdict(best ? Kind.READY : Kind.DEGRADED, status.version(), status.reason());
  }

  private ProxyVerdict evaluateEcho(UdpTunnel tunnel, ClientStatus status, long nowNs) {
    boolean answered = respondedNs - openSinceNs > 0;
    if (nowNs - sentNs >= (answered && expectedToken == 0 ? ECHO_INTERVAL_NS : ECHO_RETRY_NS)) {
      sendEcho(tunnel, nowNs);
    }
    if (answered && nowNs - respondedNs < ECHO_INTERVAL_NS + ECHO_TIMEOUT_NS) {
      return healthy(status);
    }
    return nowNs - openSinceNs < ECHO_TIMEOUT_NS
        ? verdict.isUsable() ? verdict : ProxyVerdict.UNKNOWN
        : new ProxyVerdict(Kind.SILENT, status.version(), noEcho.orElseThrow().reason());
  }

  private void sendEcho(UdpTunnel tunnel, long nowNs) {
    sentNs = nowNs;
    expectedToken = nowNs | 1; // 0 means that no response is outstanding
    boolean _ = tunnel.send(Unpooled.directBuffer(Long.BYTES).writeLong(nowNs | 1));
  }

  private static ProxyVerdict refused(ClientStatus status, ProxyProbe.Result.Refused refused) {
    return refused.cause() == RefusalCause.CREDENTIALS
        ? new ProxyVerdict(
            Kind.REFUSED, status.version(), "credentials are not accepted: " + refused.reason())
        : new ProxyVerdict(
            Kind.SILENT, status.version(), refused.target() + ": " + refused.reason());
  }

  /// Stops reporting changes, so that closing the client is not reported as an outage.
  void close() {
    isRunning = false;
    echoTunnel.ifPresent(UdpTunnel::close);
  }
}
