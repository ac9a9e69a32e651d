package org.vexor.gateway.proxy;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.vexor.base.host.FileDescriptors;
import org.vexor.linux.LibcMessages;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.inbound.TcpListener;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;

/// Whether a proxy accepts new clients. Unless real clients show that, a thread probes the
/// listeners every five seconds. Thread-safe.
final class ListenerHealth implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final String CHECK_HOST =
      "check that the host has this address, and that its firewall allows the port";

  private final MasqueProxy proxy;
  private final TcpListener listener;
  private final ListenerProbe probe;
  private final JobHealth tcp;
  private final JobHealth quic;
  private final CountDownLatch closed = new CountDownLatch(1);
  private long lastHandshakes;
  private long lastGranted;
  private volatile Problem tcpFailure = new Problem("", CHECK_HOST);
  private volatile String quicFailure = "";

  /// @param certificate supplies the leaf certificate in use
  /// @param clockNs monotonic nanoseconds
  ListenerHealth(MasqueProxy proxy, Supplier<X509Certificate> certificate, LongSupplier clockNs) {
    this.proxy = proxy;
    listener = proxy.streams().orElseThrow();
    probe = new ListenerProbe(listener, proxy.localAddress(), certificate);

    tcp = new JobHealth("no client accepted on TCP " + Endpoint.of(probe.address()), clockNs);
    quic = new JobHealth("no QUIC response on UDP " + Endpoint.of(probe.udpAddress()), clockNs);
  }

  /// Waits for the first check, and starts the thread that repeats it.
  void start() {
    check();
    Thread.ofPlatform().daemon().name("proxy-health").start(this::checkUntilClosed);
  }

  private void checkUntilClosed() {
    try {
      while (!closed.await(INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
        check();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Blocks until the probes have ended.
  synchronized void check() {
    long handshakes = listener.completedHandshakes();
    long granted = Arrays.stream(TunnelKind.values()).mapToLong(proxy.counters()::granted).sum();
    boolean hasServedClients = handshakes != lastHandshakes && granted != lastGranted;
    lastHandshakes = handshakes;
    lastGranted = granted;
    try {
      if (!hasServedClients) {
        probe.handshake();
      }
      tcp.succeeded();
    } catch (IOException e) {
      tcpFailure = explain(e);
    }
    probe.quicFailure().ifPresentOrElse(reason -> quicFailure = reason, quic::succeeded);
  }

  private Problem explain(IOException failure) {
    if (LibcMessages.isCausedByFileLimit(failure)) {
      FileDescriptors.PROCESS.recordFailure("open a socket", failure);
    }
    if (listener.isFull()) {
      return new Problem(
          "connection limit reached", "raise proxy.limits.connections, and restart the proxy");
    }
    return FileDescriptors.PROCESS
        .recentFailure()
        .map(reason -> new Problem(reason, FileDescriptors.REMEDY))
        .orElseGet(() -> new Problem("the proxy cannot connect to itself: " + failure, CHECK_HOST));
  }

  /// Why clients cannot connect over TCP, which every client can fall back to.
  Optional<Problem> tcpProblem() {
    return tcp.problem(() -> tcpFailure);
  }

  /// Why clients cannot connect over HTTP/3.
  Optional<Problem> quicProblem() {
    return quic.problem(() -> new Problem(quicFailure, CHECK_HOST));
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
