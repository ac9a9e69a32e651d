package org.vexor.packet.memory;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.OversizedDatagrams;
import org.vexor.packet.frame.ReceiveFramePool;
import org.vexor.packet.frame.RingPort;
import org.vexor.packet.frame.SendRing;
import org.vexor.packet.memory.MemoryNetwork.InFlight;

/// A simulated UDP port of a [MemoryEngine].
///
/// Outgoing datagrams wait in the slots of a [SendRing]. Incoming ones are copied into the engine's
/// receive buffers, which are called frames. IP addresses are passed as their upper (`high`) and
/// lower (`low`) 64 bits, as in [Endpoint].
final class MemoryPort extends RingPort {
  /// The maximum number of datagrams that one call of [#receive] processes, for fairness.
  private static final int RECEIVE_LIMIT = 256;

  private final MemoryEngine engine;
  private final Endpoint local;
  private final PortOptions portOptions;
  private final DatagramHandler handler;
  private final PriorityQueue<InFlight> receiveQueue = new PriorityQueue<>();

  /// The reused view through which the handler reads the current datagram.
  private final FrameDatagram datagram;

  /// The connected peer, or empty if the port is not connected. It is also read on the threads of
  /// senders.
  private volatile Optional<Endpoint> peer = Optional.empty();

  /// Whether a datagram to the connected peer found no receiver. [#flush] reports this to the
  /// handler.
  private boolean peerRefused;

  MemoryPort(
      MemoryEngine engine,
      EngineOptions options,
      PortOptions portOptions,
      DatagramHandler handler,
      TrafficCounters counters) {
    super(SendRing.allocate(options, counters), counters, options.maxPayloadBytes());
    this.engine = engine;
    this.portOptions = portOptions;
    this.handler = handler;
    this.datagram = new FrameDatagram(engine.frames(), engine.framePool());
    datagram.spareFrames(options.receiveFrames() / 2);
    this.local = engine.network().bind(this, portOptions.bind());
  }

  /// Returns whether this port is unconnected, or connected to `source`. Thread-safe.
  boolean receivesFrom(Endpoint source) {
    return peer.map(source::equals).orElse(true);
  }

  /// Adds a datagram to this port's receive queue. Called on the sender's thread.
  ///
  /// @return false if the port is closed or the queue already holds `limit` datagrams
  boolean enqueue(InFlight inFlight, int limit) {
    synchronized (receiveQueue) {
      if (!isOpen() || receiveQueue.size() >= limit) {
        return false;
      }
      receiveQueue.add(inFlight);
    }
    engine.wakeup();
    return true;
  }

  /// Returns the time until the next datagram is due for delivery, or `Long.MAX_VALUE` if none is
  /// in flight.
  long dueInNs(long nowNs) {
    synchronized (receiveQueue) {
      InFlight next = receiveQueue.peek();
      return next == null ? Long.MAX_VALUE : next.dueNs() - nowNs;
    }
  }

  /// Delivers the datagrams whose simulated delay has elapsed, up to [#RECEIVE_LIMIT]. Returns
  /// their number, including any that were dropped.
  int receive() {
    int received = 0;
    long nowNs = engine.network().nowNs();
    while (isOpen() && received < RECEIVE_LIMIT) {
      InFlight inFlight = pollDue(nowNs);
      if (inFlight == null) {
        break;
      }
      deliver(inFlight, nowNs);
      received++;
    }
    return received;
  }

  private @Nullable InFlight pollDue(long nowNs) {
    synchronized (receiveQueue) {
      InFlight next = receiveQueue.peek();
      return next != null && next.dueNs() - nowNs <= 0 ? receiveQueue.poll() : null;
    }
  }

  private void deliver(InFlight inFlight, long nowNs) {
    int length = (int) inFlight.payload().byteSize();
    if (length > maxPayloadBytes()) {
      OversizedDatagrams.drop(this);
      return;
    }
    if (!portOptions.admits(inFlight.source().high(), inFlight.source().low())) {
      counters().dropped(DropReason.RECEIVE_NOT_ALLOWED, 1);
      return;
    }
    ReceiveFramePool framePool = engine.framePool();
    // Allocate a frame from the engine's pool.
    int frame = framePool.take();
    if (frame == ReceiveFramePool.NONE) {
      counters().dropped(DropReason.RECEIVE_NO_FRAME, 1);
      return;
    }
    try {
      long offset = (long) frame * maxPayloadBytes();
      MemorySegment.copy(inFlight.payload(), 0, engine.frames(), offset, length);
      counters().received(length);
      datagram.payload(frame, offset, length, nowNs);
      Endpoint source = inFlight.source();
      datagram.source(source.high(), source.low(), source.port());
      // Set the destination address. The interface index is 0, which means unknown.
      datagram.target(local.high(), local.low(), 0);
      handler.onDatagram(this, datagram);
    } finally {
      // Free the frame, unless the handler has retained it.
      framePool.give(frame);
    }
  }

  @Override
  public int flush() {
    SendRing ring = ring();
    int sent = ring.size();
    for (int index = 0; index < sent; index++) {
      int slot = ring.slot(index);
      counters().sent(ring.length(slot));
      engine
          .network()
          .send(
              this,
              ring.segment(),
              ring.offset(slot),
              ring.length(slot),
              new Endpoint(ring.high(slot), ring.low(slot), ring.port(slot)));
    }
    ring.pop(sent);
    if (peerRefused) {
      peerRefused = false;
      handler.onPeerRefused(this);
    }
    return sent;
  }

  @Override
  public boolean connect(Endpoint newPeer) {
    peer = Optional.of(newPeer);
    return true;
  }

  @Override
  public void disconnect() {
    peer = Optional.empty();
  }

  /// Called when no port at the destination accepts a datagram that this port sent.
  void onPortUnreachable(Endpoint destination) {
    counters().dropped(DropReason.NO_RECEIVER, 1);
    peerRefused |= peer.map(destination::equals).orElse(false);
  }

  @Override
  public Endpoint localEndpoint() {
    return local;
  }

  /// Releases the port's resources. Called once, when the port is closed.
  @Override
  protected void release() {
    engine.network().unbind(local);
    synchronized (receiveQueue) {
      counters().dropped(DropReason.RECEIVE_PORT_CLOSED, receiveQueue.size());
      receiveQueue.clear();
    }
    engine.onPortClosed(this);
  }
}
