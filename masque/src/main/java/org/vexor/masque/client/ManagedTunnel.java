package org.vexor.masque.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;

/// The data path of a client's UDP tunnel, which outlives reconnections. Any thread may add
/// payloads to its queue. The queue is drained into the active [UdpFlow], which is the request
/// stream that currently carries the tunnel.
///
/// The queue allows only one consumer, which is the event loop of the active flow. Therefore the
/// previous flow is deactivated on its event loop before the next flow is activated on its own.
final class ManagedTunnel implements UdpTunnel, Reopenable {
  /// The maximum number of payloads that one drain task sends, so that other tasks on the event
  /// loop are not starved.
  private static final int DRAIN_LIMIT = 256;

  private final UdpTarget target;
  private final TunnelListener listener;
  private final ProxyConnections connections;
  private final int initialQueueSize;
  private final MpscAtomicArrayQueue<ByteBuf> queue;
  private final AtomicBoolean drainScheduled = new AtomicBoolean();
  private final Runnable drainTask = this::drain;
  private final FlowCounters flowCounters;
  private final AtomicLong offeredCount = new AtomicLong();
  private final AtomicLong queueFullDrops = new AtomicLong();
  private final AtomicLong notOpenDrops = new AtomicLong();
  private final AtomicLong openCount = new AtomicLong();
  private volatile @Nullable UdpFlow activeFlow;
  private volatile int maxPayloadBytes;
  private volatile TunnelState state = new TunnelState.Opening();

  /// The state that [#suspect] replaced, and that [#recover] restores.
  private Optional<TunnelState> stateBeforeSuspect = Optional.empty();

  private volatile List<Endpoint> publicAddresses = List.of();
  private volatile boolean closed;

  /// The number of capsules that had been sent when the tunnel last opened.
  private volatile long capsulesSentAtOpen;

  /// The number of payloads that had been received when the tunnel last opened.
  private volatile long receivedAtOpen;

  /// Creates a tunnel in the state [TunnelState.Opening].
  ///
  /// @param queue the maximum number of queued payloads while a flow is active
  /// @param initialQueueSize the maximum number of queued payloads while no flow is active
  ManagedTunnel(
      UdpTarget target,
      TunnelListener listener,
      ProxyConnections connections,
      int queue,
      int initialQueueSize) {
    this.target = target;
    this.listener = listener;
    this.connections = connections;
    this.flowCounters = new FlowCounters(connections.flowCounters());
    this.initialQueueSize = Math.min(queue, initialQueueSize);
    this.queue = new MpscAtomicArrayQueue<>(Math.max(2, queue));
  }

  @Override
  public UdpTarget target() {
    return target;
  }

  @Override
  public boolean send(ByteBuf payload) {
    offeredCount.incrementAndGet();
    UdpFlow flow = activeFlow;
    if (closed || (flow == null && queue.size() >= initialQueueSize)) {
      return drop(payload, notOpenDrops);
    }
    if (!queue.offer(payload)) {
      connections.flowCounters().dropped(FlowDrop.SEND_QUEUE_FULL);
      return drop(payload, queueFullDrops);
    }
    if (closed) {
      discardQueued();
    } else if (flow != null) {
      scheduleDrain(flow.stream().eventLoop());
    } else {
      // A flow may have become active since `flow` was read above.
      scheduleDrainIfActive();
    }
    return true;
  }

  @Override
  public boolean isWritable() {
    int limit = activeFlow == null ? initialQueueSize : queue.capacity();
    return !closed && queue.size() < limit;
  }

  private static boolean drop(ByteBuf payload, AtomicLong counter) {
    payload.release();
    counter.incrementAndGet();
    return false;
  }

  private void scheduleDrainIfActive() {
    UdpFlow flow = activeFlow;
    if (flow != null) {
      scheduleDrain(flow.stream().eventLoop());
    }
  }

  private void scheduleDrain(EventLoop loop) {
    if (drainScheduled.compareAndSet(false, true)) {
      loop.execute(drainTask);
    }
  }

  /// Sends up to [#DRAIN_LIMIT] queued payloads on the active flow. If it is called on a thread
  /// other than that flow's event loop, it schedules itself on that event loop instead.
  private void drain() {
    drainScheduled.set(false);
    UdpFlow flow = activeFlow;
    if (flow == null) {
      return;
    }
    if (!flow.stream().eventLoop().inEventLoop()) {
      scheduleDrain(flow.stream().eventLoop());
      return;
    }
    int remainingSends = DRAIN_LIMIT;
    ByteBuf payload = queue.poll();
    while (payload != null) {
      try {
        int length = payload.readableBytes();
        if (flow.send(payload) == UdpFlow.Sent.TOO_LARGE) {
          Listeners.call(() -> listener.tooLarge(this, length, flow.maxPayloadBytes()));
        }
      } finally {
        payload.release();
      }
      payload = --remainingSends > 0 ? queue.poll() : null;
    }
    flow.flush();
    if (remainingSends == 0) {
      scheduleDrain(flow.stream().eventLoop());
    }
  }

  FlowCounters flowCounters() {
    return flowCounters;
  }

  TunnelListener listener() {
    return listener;
  }

  /// Makes `flow` the active flow, reports the state `open`, and sends the queued payloads. Call it
  /// on the flow's event loop, while no flow is active.
  void activate(UdpFlow flow, TunnelState.Open open) {
    openCount.incrementAndGet();
    capsulesSentAtOpen = flowCounters.capsulesSent();
    receivedAtOpen = flowCounters.received();
    maxPayloadBytes = flow.maxPayloadBytes();
    activeFlow = flow;
    state(open);
    drain();
  }

  /// Stops using `flow` if it is the active flow. Call it on the flow's event loop.
  ///
  /// @return whether `flow` was the active flow
  @SuppressWarnings("ReferenceEquality") // compares identity
  boolean deactivate(UdpFlow flow) {
    if (activeFlow != flow) {
      return false;
    }
    activeFlow = null;
    maxPayloadBytes = 0;
    return true;
  }

  /// Returns whether this tunnel is a public port bound on the proxy, rather than a tunnel to one
  /// target.
  boolean isBound() {
    return target.equals(MasqueClient.ANY_TARGET);
  }

  @Override
  public List<Endpoint> publicAddresses() {
    return activeFlow == null ? List.of() : publicAddresses;
  }

  /// Sets the public addresses of a bound port. Call it on the flow's event loop, before the flow
  /// is activated.
  void publicAddresses(List<Endpoint> addresses) {
    publicAddresses = addresses;
  }

  /// Returns the number of payloads sent as capsules since the tunnel last opened. Thread-safe.
  long capsulesSentSinceOpen() {
    return flowCounters.capsulesSent() - capsulesSentAtOpen;
  }

  /// Whether any payload was received since the tunnel last opened. Thread-safe.
  boolean hasReceived() {
    return flowCounters.received() > receivedAtOpen;
  }

  /// Returns the active flow, or empty while the tunnel is not open.
  Optional<UdpFlow> activeFlow() {
    return Optional.ofNullable(activeFlow);
  }

  /// Updates the maximum payload size and notifies the listener, if `flow` is the active flow. Call
  /// it on the flow's event loop.
  @SuppressWarnings("ReferenceEquality") // compares identity
  void maxPayloadChanged(UdpFlow flow) {
    if (activeFlow == flow) {
      maxPayloadBytes = flow.maxPayloadBytes();
      Listeners.call(() -> listener.maxPayloadChanged(this));
    }
  }

  /// Sets the state and notifies the listener, unless the tunnel is closed.
  void state(TunnelState newState) {
    if (!closed) {
      state = newState;
      Listeners.call(() -> listener.state(this, newState));
    }
  }

  @Override
  public RequestHead request(ClientOptions options) {
    FieldLines credentials = options.credentials().fields(true);
    UriTemplate template = options.template();
    return isBound()
        ? BoundRequest.head(template, credentials)
        : RequestHead.connectUdp(template.authority(), template.path(target), credentials);
  }

  @Override
  public MovableRequest newAttempt(Outcome outcome) {
    return new TunnelAttempt(this, outcome);
  }

  @Override
  public boolean canOverlap() {
    return true;
  }

  @Override
  public void onRefused(ResponseHead head) {
    if (activeFlow == null) {
      state(new TunnelState.Refused(head.status(), head.proxyStatus()));
    }
  }

  @Override
  public void onLost(String reason) {
    if (activeFlow == null) {
      state(new TunnelState.Lost(reason));
    }
  }

  /// Reports an open tunnel as lost because the proxy is unresponsive; the flow stays active. Call
  /// it on the client's control event loop.
  void suspect(String reason) {
    if (state instanceof TunnelState.Open open) {
      stateBeforeSuspect = Optional.of(open);
      state(new TunnelState.Lost(reason));
    }
  }

  /// Reverts [#suspect] after the proxy has responded again. Call it on the client's control event
  /// loop.
  void recover() {
    if (activeFlow != null && state instanceof TunnelState.Lost) {
      stateBeforeSuspect.ifPresent(this::state);
    }
    stateBeforeSuspect = Optional.empty();
  }

  boolean isClosed() {
    return closed;
  }

  /// Drops the queued payloads of a closed tunnel. Any thread may call this: it polls the queue
  /// only when no flow is active, so no event loop is draining the queue at the same time.
  private synchronized void discardQueued() {
    if (activeFlow == null) {
      ByteBuf payload = queue.poll();
      while (payload != null) {
        drop(payload, notOpenDrops);
        payload = queue.poll();
      }
    }
  }

  @Override
  public int maxPayloadBytes() {
    return maxPayloadBytes;
  }

  @Override
  public TunnelState state() {
    // An event loop may still set `state` while another thread closes the tunnel.
    return closed ? new TunnelState.Closed() : state;
  }

  @Override
  public TunnelCounters counters() {
    return new TunnelCounters(
        offeredCount.get(),
        flowCounters.sent(),
        flowCounters.capsulesSent(),
        flowCounters.received(),
        queue.size(),
        queueFullDrops.get(),
        notOpenDrops.get(),
        flowCounters.drops(),
        openCount.get());
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    Listeners.call(() -> listener.state(this, state()));
    connections.closed(this);
    activeFlow()
        .ifPresentOrElse(
            flow ->
                flow.stream()
                    .eventLoop()
                    .execute(
                        () -> {
                          flow.close();
                          discardQueued();
                        }),
            this::discardQueued);
  }

  @Override
  public String toString() {
    return "tunnel to " + target;
  }
}
