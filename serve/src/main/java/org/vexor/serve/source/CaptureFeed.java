package org.vexor.serve.source;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.vexor.base.Shutdown;
import org.vexor.packet.TrafficCounters;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;
import org.vexor.turbine.capture.DatagramSink;
import org.vexor.turbine.source.ShredSource;

/// Replays the shreds of a capture file at their original pace. If the file has no timestamps, they
/// are replayed as fast as the receiver consumes them.
final class CaptureFeed implements ShredFeed, DatagramSink {
  private static final System.Logger LOG = System.getLogger(CaptureFeed.class.getName());
  private static final long FULL_QUEUE_PAUSE_NS = 200_000;

  private final Path file;
  private final ShredSource source;
  private final Runnable wakeup;
  private final Thread thread;
  private volatile Condition condition;
  private final StringBuilder warnings = new StringBuilder();
  private final TrafficCounters counters = new TrafficCounters();

  /// The capture time of the first datagram, in nanoseconds since the Unix epoch.
  private long firstCaptureNs = Long.MIN_VALUE;

  /// The value of `System.nanoTime()` when the first datagram was replayed.
  private long startNs;

  /// Starts the replay.
  ///
  /// @param wakeup wakes the receiver when datagrams have been queued
  CaptureFeed(Path file, ShredSource source, Runnable wakeup) {
    this.file = file;
    this.source = source;
    this.wakeup = wakeup;
    condition = Condition.ready("replaying " + file);
    thread = Thread.ofPlatform().name("source-file").daemon().start(this::replay);
  }

  private void replay() {
    try {
      condition =
          switch (CaptureReader.read(file, this)) {
            case Capture.Recognised _ ->
                Condition.ready(
                    "replayed %s, %,d datagrams%s".formatted(file, counters.received(), warnings));
            case Capture.NotRecognised unrecognised ->
                failureCondition("not a shred capture: " + unrecognised.message());
          };
    } catch (IOException e) {
      condition = failureCondition(String.valueOf(e.getMessage()));
    }
  }

  private Condition failureCondition(String reason) {
    return new Condition(
        State.OFF, file + ": " + reason, "use a file that 'vexor shreds' can read");
  }

  @Override
  public void captured(long sinceEpochNs) {
    if (firstCaptureNs == Long.MIN_VALUE) {
      firstCaptureNs = sinceEpochNs;
      startNs = System.nanoTime();
    }
    long dueNs = startNs + (sinceEpochNs - firstCaptureNs);
    for (long remainingNs = dueNs - System.nanoTime();
        remainingNs > 0 && !Thread.currentThread().isInterrupted();
        remainingNs = dueNs - System.nanoTime()) {
      LockSupport.parkNanos(remainingNs);
    }
  }

  @Override
  public void datagram(byte[] bytes) {
    MemorySegment segment = MemorySegment.ofArray(bytes);
    while (!source.offer(segment, 0, bytes.length, System.nanoTime())
        && !Thread.currentThread().isInterrupted()) {
      wakeup.run();
      LockSupport.parkNanos(FULL_QUEUE_PAUSE_NS);
    }
    counters.received(1, bytes.length);
    wakeup.run();
  }

  @Override
  public void warning(String message) {
    LOG.log(System.Logger.Level.WARNING, file + ": " + message);
    warnings.append("; ").append(message);
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  @Override
  public Condition condition() {
    return condition;
  }

  @Override
  public String silenceAction() {
    return "remove the source if its replay has ended";
  }

  /// Interrupts the replay thread and waits for it to exit. The file is closed when the replay
  /// ends.
  @Override
  public void close() {
    thread.interrupt();
    Shutdown.join(thread);
  }
}
