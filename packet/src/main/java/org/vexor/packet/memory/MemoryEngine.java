package org.vexor.packet.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.vexor.linux.MappedMemory;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.ReceiveFramePool;

/// An engine that simulates one host on a [MemoryNetwork]. It copies received datagrams into a pool
/// of buffers, called frames. A handler may retain a frame to keep its datagram, and frees it later
/// with [#release].
final class MemoryEngine implements PacketEngine {
  private final MemoryNetwork network;
  private final EngineOptions options;
  private final Instant openedAt = Instant.now();

  /// Tracks which frames are free, in use or retained.
  private final ReceiveFramePool framePool;

  /// The memory of all frames.
  private final MemorySegment frames;

  private final List<MemoryPort> ports = new CopyOnWriteArrayList<>();
  private final TrafficCounters counters = new TrafficCounters();

  /// The semaphore on which [#await] blocks. A permit is released when a datagram is sent to one of
  /// this engine's ports, or when [#wakeup] is called.
  private final Semaphore arrivals = new Semaphore(0);

  private volatile boolean isClosed;

  MemoryEngine(MemoryNetwork network, EngineOptions options) {
    this.network = network;
    this.options = options;
    int nonRetainableFrames = Math.max(1, options.receiveFrames() / 8);
    this.framePool = new ReceiveFramePool(options.receiveFrames(), nonRetainableFrames);
    this.frames =
        MappedMemory.mapFrames(Arena.ofAuto(), options.receiveFrames(), options.maxPayloadBytes());
  }

  @Override
  public PacketPort open(PortOptions portOptions, DatagramHandler handler) {
    if (isClosed) {
      throw new PortException("port " + portOptions.bind() + " not opened: the engine is closed");
    }
    var port = new MemoryPort(this, options, portOptions, handler, new TrafficCounters(counters));
    ports.add(port);
    return port;
  }

  @Override
  public int doWork() {
    // Recycle the frames that handlers retained and have since released.
    framePool.reclaim();
    arrivals.drainPermits();
    int work = 0;
    for (MemoryPort port : ports) {
      work += port.receive();
    }
    for (MemoryPort port : ports) {
      work += port.flush();
    }
    return work;
  }

  @Override
  public void await(long timeoutNs) {
    long dueInNs = timeoutNs;
    for (MemoryPort port : ports) {
      dueInNs = Math.min(dueInNs, port.dueInNs(network.nowNs()));
    }
    try {
      if (dueInNs > 0 && arrivals.tryAcquire(dueInNs, TimeUnit.NANOSECONDS)) {
        arrivals.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void wakeup() {
    arrivals.release();
  }

  @Override
  public void release(long frame) {
    framePool.release(Math.toIntExact(frame));
  }

  @Override
  public BackendReport report() {
    return new BackendReport(
        Backend.MEMORY,
        "simulated network",
        openedAt,
        List.of(BackendReport.Attempt.inUse(Backend.MEMORY)));
  }

  @Override
  public List<PacketPort> ports() {
    return List.copyOf(ports);
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      ports.forEach(MemoryPort::close);
    }
  }

  MemoryNetwork network() {
    return network;
  }

  ReceiveFramePool framePool() {
    return framePool;
  }

  MemorySegment frames() {
    return frames;
  }

  /// Removes a port that has been closed.
  void onPortClosed(MemoryPort port) {
    ports.remove(port);
  }
}
