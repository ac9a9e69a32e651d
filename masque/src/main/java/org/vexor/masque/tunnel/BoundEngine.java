package org.vexor.masque.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.vexor.masque.bind.PeerHeader;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.FrameDatagram;

/// A packet engine whose ports are public UDP ports on a MASQUE proxy (bound UDP), so that any peer
/// can send to them. The proxy chooses each port's address, which [PacketPort#localEndpoint]
/// returns. Several engines may share one [MasqueClient], which the caller must close.
public final class BoundEngine implements PacketEngine {

  private static final System.Logger LOG = System.getLogger(BoundEngine.class.getName());
  private static final long FIRST_WARNING_DELAY_NS = TimeUnit.SECONDS.toNanos(5);
  private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(60);

  /// The status with which a full or draining proxy refuses a request. After any other refusal,
  /// [#open] fails at once instead of waiting for a retry.
  private static final int SERVICE_UNAVAILABLE = 503;

  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private final MasqueClient client;
  private final EngineOptions options;
  private final Duration bindTimeout;
  private final ReceiveQueue queue;

  /// A view of the receive queue's memory. It is used to parse, without copying, the header with
  /// the sender's address that precedes each payload.
  private final ByteBuf queueView;

  private final PeerHeader header = new PeerHeader();
  private final TrafficCounters counters = new TrafficCounters();

  private final List<BoundPort> ports = new CopyOnWriteArrayList<>();
  private long nextTunnelId;
  private boolean closed;

  /// Creates an engine with no open ports.
  ///
  /// @param bindTimeout how long [#open] waits for the proxy to allocate a port
  public BoundEngine(MasqueClient client, EngineOptions options, Duration bindTimeout) {
    this.client = client;
    this.options = options;
    this.bindTimeout = bindTimeout;
    this.queue = new ReceiveQueue(options, counters, this::onPayload);
    this.queueView = Unpooled.wrappedBuffer(queue.memory().asByteBuffer());
  }

  @Override
  public PacketPort open(PortOptions portOptions, DatagramHandler handler) {
    if (closed) {
      throw new PortException("port not opened: the engine is closed");
    }
    long id = nextTunnelId++;
    UdpTunnel tunnel =
        client.bind(
            new TunnelListener() {
              private final AtomicBoolean hadAddress = new AtomicBoolean();

              @Override
              public void state(UdpTunnel sourceTunnel, TunnelState state) {
                if (!sourceTunnel.publicAddresses().isEmpty()) {
                  hadAddress.set(true);
                } else if (state instanceof TunnelState.Refused && hadAddress.getAndSet(false)) {
                  warnOfRetry(sourceTunnel, 0);
                }
              }

              @Override
              public void payload(UdpTunnel sourceTunnel, ByteBuf payload) {
                queue.offer(id, payload);
              }

              @Override
              public void payloadsRead(UdpTunnel sourceTunnel) {
                queue.signal();
              }
            });
    awaitPortAllocation(tunnel);
    var port = new BoundPort(this, options, id, tunnel, handler, new TrafficCounters(counters));
    ports.add(port);
    return port;
  }

  /// Blocks until the proxy has allocated a public port for the tunnel. On a permanent refusal, a
  /// timeout or an interrupt, it closes the tunnel and throws [PortException].
  private void awaitPortAllocation(UdpTunnel tunnel) {
    long startNs = System.nanoTime();
    long lastWarningNs = startNs - WARNING_INTERVAL_NS + FIRST_WARNING_DELAY_NS;
    while (tunnel.publicAddresses().isEmpty()) {

      long nowNs = System.nanoTime();
      boolean isRefused =
          tunnel.state() instanceof TunnelState.Refused refused
              && refused.status() != SERVICE_UNAVAILABLE;
      if (isRefused
          || nowNs - startNs > bindTimeout.toNanos()
          || Thread.currentThread().isInterrupted()) {
        String failureMessage = failureMessage(tunnel, nowNs - startNs);
        tunnel.close();
        throw new PortException(
            failureMessage,
            isRefused
                ? "start the proxy with --bound-udp, and check its log"
                : "check that the proxy is running and reachable");
      }
      if (nowNs - lastWarningNs >= WARNING_INTERVAL_NS) {
        lastWarningNs = nowNs;
        warnOfRetry(tunnel, nowNs - startNs);
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
  }

  /// Why an open port has no public address, as after a reconnection to a proxy that refuses it.
  /// The request is retried. Thread-safe.
  public Optional<String> allocationFailure() {
    return ports.stream()
        .map(BoundPort::tunnel)
        .filter(tunnel -> tunnel.publicAddresses().isEmpty())
        .findFirst()
        .map(tunnel -> failureMessage(tunnel, 0));
  }

  private void warnOfRetry(UdpTunnel tunnel, long waitedNs) {
    LOG.log(System.Logger.Level.WARNING, failureMessage(tunnel, waitedNs) + "; retrying");
  }

  private String failureMessage(UdpTunnel tunnel, long waitedNs) {
    return "the proxy "
        + client.options().template().authority()
        + " did not allocate a bound UDP port: "
        + switch (tunnel.state()) {
          case TunnelState.Refused refused -> refused.reason();
          case TunnelState.Lost lost -> lost.reason();
          case TunnelState.Open _ -> "it does not support bound UDP";
          case TunnelState.Opening _, TunnelState.Closed _ ->
              "no response within "
                  + TimeUnit.NANOSECONDS.toSeconds(waitedNs)
                  + " s; connection state: "
                  + client.status();
        };
  }

  @Override
  public int doWork() {

    int work = queue.drain();
    for (BoundPort port : ports) {
      work += port.flush();
    }
    return work;
  }

  private boolean onPayload(long tunnelId, int offset, int length) {
    int end = offset + length;
    for (BoundPort port : ports) {
      if (port.id() == tunnelId) {
        if (header.read(queueView.setIndex(offset, end))) {
          int payloadOffset = queueView.readerIndex();
          deliver(port, payloadOffset, end - payloadOffset);
        }
        return true;
      }
    }
    return false;
  }

  private void deliver(BoundPort port, int payloadOffset, int payloadBytes) {
    FrameDatagram datagram =
        queue.lend(payloadOffset, payloadBytes, port.counters(), System.nanoTime());
    if (datagram != null) {
      try {
        datagram.source(header.high(), header.low(), header.port());
        port.received(datagram);
      } finally {
        queue.endLoan();
      }
    }
  }

  @Override
  public void await(long timeoutNs) {
    queue.await(timeoutNs);
  }

  @Override
  public void wakeup() {
    queue.wakeup();
  }

  @Override
  public void release(long frame) {
    queue.release(frame);
  }

  @Override
  public BackendReport report() {
    return TunnelEngine.report(client, "bound UDP at ");
  }

  @Override
  public List<PacketPort> ports() {
    return List.copyOf(ports);
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  /// Called by a port when it has closed.
  void closed(BoundPort port) {
    ports.remove(port);
  }

  /// Closes the ports, but not the client.
  @Override
  public void close() {
    closed = true;
    ports.forEach(BoundPort::close);
  }
}
