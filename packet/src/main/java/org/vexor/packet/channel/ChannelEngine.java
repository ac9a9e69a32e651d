package org.vexor.packet.channel;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.vexor.base.host.FileDescriptors;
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

/// An engine based on `DatagramChannel` and a selector. It receives into a pool of off-heap
/// buffers, called frames, which are identified by their index. A handler may retain a frame to
/// keep its datagram, and frees it later with [#release].
public final class ChannelEngine implements PacketEngine {
  /// The value of [BackendReport#mode] for this engine.
  public static final String MODE = "DatagramChannel";

  /// The limit on the memory of frames above 4 KiB, since all of it is resident.
  private static final int LARGE_FRAMES_BYTES = 16 << 20;

  private final EngineOptions options;
  private final List<BackendReport.Attempt> failedAttempts;
  private final Selector selector;
  private final Instant openedAt;

  /// Tracks which frames are free, in use or retained.
  private final ReceiveFramePool framePool;

  /// The memory of all frames.
  private final MemorySegment frames;

  /// A `ByteBuffer` view of each frame, by frame index.
  private final ByteBuffer[] frameBuffers;

  private final List<ChannelPort> ports = new CopyOnWriteArrayList<>();
  private final TrafficCounters counters = new TrafficCounters();
  private volatile boolean isClosed;

  /// Creates an engine.
  ///
  /// @param clock supplies the start time in the engine's report
  /// @param failedAttempts earlier attempts to open preferred backends, for the report
  /// @throws PortException if a selector cannot be opened (too many open files)
  public ChannelEngine(
      EngineOptions options, Clock clock, List<BackendReport.Attempt> failedAttempts) {
    this.options = options;
    this.failedAttempts = List.copyOf(failedAttempts);
    this.openedAt = clock.instant();
    int frameBytes = frameBytes(options);
    int frameCount =
        frameBytes > 4096
            ? Math.min(options.receiveFrames(), LARGE_FRAMES_BYTES / frameBytes)
            : options.receiveFrames();
    this.framePool = new ReceiveFramePool(frameCount, Math.max(1, frameCount / 8));
    // An automatic arena lets retained frames outlive the engine.
    this.frames = Arena.ofAuto().allocate((long) frameCount * frameBytes, Long.BYTES);
    this.frameBuffers = new ByteBuffer[frameCount];
    for (int frame = 0; frame < frameBuffers.length; frame++) {
      frameBuffers[frame] = frames.asSlice((long) frame * frameBytes, frameBytes).asByteBuffer();
    }
    try {
      this.selector = Selector.open();
    } catch (IOException e) {
      throw new PortException(
          "cannot open a selector: " + e.getMessage() + "; " + FileDescriptors.REMEDY, e);
    }
  }

  public ChannelEngine(EngineOptions options) {
    this(options, Clock.systemUTC(), List.of());
  }

  /// Returns the size of a frame: one byte more than the maximum payload, to detect truncation,
  /// rounded up to a multiple of 8.
  private static int frameBytes(EngineOptions options) {
    return (options.maxPayloadBytes() + 1 + 7) & ~7;
  }

  @Override
  public PacketPort open(PortOptions portOptions, DatagramHandler handler) {
    if (isClosed) {
      throw new PortException("port " + portOptions.bind() + " not opened: the engine is closed");
    }
    var port =
        new ChannelPort(
            this,
            PortChannels.open(portOptions, selector),
            portOptions,
            options.forFamilyOf(portOptions.bind()),
            handler,
            new TrafficCounters(counters));
    ports.add(port);
    return port;
  }

  @Override
  public int doWork() {
    // Recycle the frames that handlers retained and have since released.
    framePool.reclaim();
    int work = 0;
    for (ChannelPort port : ports) {
      work += port.receive();
    }
    for (ChannelPort port : ports) {
      work += port.flush();
    }
    return work;
  }

  @Override
  public void await(long timeoutNs) {
    if (isClosed) {
      return;
    }
    try {
      long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNs);
      if (millis > 0) {
        selector.select(millis);
      } else {
        selector.selectNow();
      }
      selector.selectedKeys().clear();
    } catch (IOException e) {
      throw new PortException("waiting for datagrams failed: " + e.getMessage(), e);
    }
  }

  @Override
  public void wakeup() {
    selector.wakeup();
  }

  @Override
  public void release(long frame) {
    framePool.release(Math.toIntExact(frame));
  }

  @Override
  public BackendReport report() {
    var attempts = new ArrayList<>(failedAttempts);
    attempts.add(BackendReport.Attempt.inUse(Backend.UDP));
    return new BackendReport(Backend.UDP, MODE, openedAt, attempts);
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
    if (isClosed) {
      return;
    }
    isClosed = true;
    ports.forEach(ChannelPort::close);
    try {
      selector.close();
    } catch (IOException e) {
      throw new PortException("closing the selector failed: " + e.getMessage(), e);
    }
  }

  ReceiveFramePool framePool() {
    return framePool;
  }

  MemorySegment frames() {
    return frames;
  }

  ByteBuffer frameBuffer(int frame) {
    return frameBuffers[frame];
  }

  /// Removes a port that has been closed, and frees its local address for reuse.
  void onPortClosed(ChannelPort port) {
    ports.remove(port);
    try {
      // A closed channel stays bound until the selector deregisters its key.
      if (selector.isOpen()) {
        selector.selectNow();
      }
    } catch (IOException e) {
      throw new PortException(
          "closing port " + port.localEndpoint() + " failed: " + e.getMessage(), e);
    }
  }
}
