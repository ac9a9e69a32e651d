package org.vexor.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.vexor.base.Metrics;
import org.vexor.base.text.UserFile;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.status.RowDetails;

/// Writes lines to a file or a standard stream on its own thread. Thread-safe.
///
/// Producers only add lines to a queue and do no I/O. Failed writes are retried. If the queue is
/// full, lines are dropped, and a marker line with their count is written in their place.
public final class LineOutput implements AutoCloseable {
  /// Formats the marker line that replaces dropped lines in a JSON output.
  public static final LongFunction<String> JSON_MARKER =
      count ->
          "{\"event\":\"lost\",\"lines\":%s,\"time\":\"%s\"}".formatted(count, Timestamps.now());

  /// The number of queued characters at which further lines are dropped.
  private static final int CAPACITY_CHARS = 4 << 20;

  /// The number of deferred lines at which further ones are dropped.
  static final int DEFERRED_CAPACITY = 16_384;

  /// The number of deferred lines per write, which bounds how long they delay other lines.
  private static final int DEFERRED_BATCH = 256;

  /// The pause after a write that failed or wrote nothing.
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

  /// How long lines may be pending without progress before the status is degraded.
  private static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  /// How long the status stays degraded after a line was dropped.
  private static final long DROP_REPORT_PERIOD_NS = TimeUnit.MINUTES.toNanos(1);

  /// All open outputs. They are reopened for log rotation and flushed when the process exits.
  private static final List<LineOutput> OPEN_OUTPUTS = new CopyOnWriteArrayList<>();

  /// Receives the warnings about failed writes and dropped lines. The output named `log` is the
  /// process's log itself, so its warnings go directly to standard error instead.
  static volatile NodeLog errorLog = NodeLog.system().named("output");

  /// A file or standard stream to write to. Opening a standard stream returns the same channel
  /// every time.
  interface Destination {
    WritableByteChannel open() throws IOException;
  }

  private final String name;
  private final Destination destination;

  /// Whether the destination is a regular file; always false for standard error. The `flush` of a
  /// [#flushingWriter] waits only if this is true.
  private final boolean isRegularFile;

  private final LongFunction<String> markerFormatter;
  private final int capacityChars;
  private volatile boolean isReopenRequested;
  private volatile boolean isClosed;

  /// Why the last write failed; empty if it succeeded.
  private volatile String writeError = "";

  /// Why the last attempt to reopen the file failed; empty if it succeeded or there was none.
  private volatile String reopenError = "";

  /// The open destination. After construction, only the writer thread uses it.
  private WritableByteChannel channel;

  // This field and those below are guarded by `this`. The lock is never held during I/O.
  private StringBuilder queue = new StringBuilder();

  /// The lines of [#offerDeferred]. Each counts as offered when it moves to `queue`.
  private final Queue<Supplier<String>> deferred = new ArrayDeque<>();

  /// The number of lines offered so far, including dropped lines.
  private long offeredLines;

  /// The number of offered lines that have been written or replaced by a marker.
  private long completedLines;

  /// The number of dropped lines that no marker has reported yet.
  private long droppedSinceMarker;

  private long droppedLines;
  private long lastDropNs;

  /// When a batch was last completed, or a line was last offered while none was pending.
  private long lastProgressNs;

  /// The value of `offeredLines` when a flush last timed out. Flushes do not wait again until that
  /// many lines are completed.
  private long offeredAtFlushTimeout;

  LineOutput(
      String name,
      Destination destination,
      boolean isRegularFile,
      LongFunction<String> markerFormatter,
      int capacityChars)
      throws IOException {
    this.name = name;
    this.destination = destination;
    this.isRegularFile = isRegularFile;
    this.markerFormatter = markerFormatter;
    this.capacityChars = capacityChars;
    channel = destination.open();
    OPEN_OUTPUTS.add(this);
    Thread.ofPlatform().daemon().name("write-" + name).start(this::writeLoop);
  }

  /// Creates an output that appends to a file.
  ///
  /// @param name identifies the output in messages and metrics
  /// @param markerFormatter formats the marker line for a given number of dropped lines
  public static LineOutput file(String name, Path file, LongFunction<String> markerFormatter)
      throws IOException {
    return new LineOutput(
        name,
        () -> openForAppend(file),
        Files.notExists(file) || Files.isRegularFile(file),
        markerFormatter,
        CAPACITY_CHARS);
  }

  /// Creates an output that writes to standard output.
  public static LineOutput stdout(LongFunction<String> markerFormatter) throws IOException {
    return new LineOutput(
        "stdout",
        new StandardStream(FileDescriptor.out),
        Files.isRegularFile(Path.of("/dev/stdout")),
        markerFormatter,
        CAPACITY_CHARS);
  }

  /// Creates the output of the process's log on standard error. Its name is `log`.
  static LineOutput stderr(LongFunction<String> markerFormatter) throws IOException {
    return new LineOutput(
        "log", new StandardStream(FileDescriptor.err), false, markerFormatter, CAPACITY_CHARS);
  }

  /// Standard output or standard error. The record component holds the stream's channel, and is
  /// named `open` so that its accessor implements [Destination#open].
  private record StandardStream(WritableByteChannel open) implements Destination {
    StandardStream(FileDescriptor descriptor) {
      this(new FileOutputStream(descriptor).getChannel());
    }
  }

  private static FileChannel openForAppend(Path file) throws IOException {
    if (endsMidLine(file)) {
      Files.writeString(file, "\n", StandardOpenOption.APPEND);
    }
    return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private static boolean endsMidLine(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      return false;
    }
    try (FileChannel in = FileChannel.open(file)) {
      ByteBuffer lastByte = ByteBuffer.allocate(1);
      return in.read(lastByte, Math.max(0, in.size() - 1)) == 1 && lastByte.get(0) != '\n';
    }
  }

  /// Asks every file output to reopen its file, for log rotation. Does not wait for that.
  public static void reopenAll() {
    OPEN_OUTPUTS.forEach(LineOutput::reopen);
  }

  /// Waits up to a second per output for its pending lines to be written. Call this before the
  /// process exits. The outputs are flushed in reverse order of opening, so that the log, which is
  /// opened first, is flushed last.
  public static void flushAll() {
    List.copyOf(OPEN_OUTPUTS).reversed().forEach(LineOutput::flushOrWarn);
  }

  /// Returns the status of every open output.
  public static List<ComponentStatus> statusOfAll() {
    return OPEN_OUTPUTS.stream().map(LineOutput::status).toList();
  }

  /// Returns a new writer that queues lines and never waits for I/O.
  public PrintWriter writer() {
    return new PrintWriter(new LineSplitter(this::offer, () -> {}));
  }

  /// Returns a new writer whose `flush` waits up to a second for the lines to be written. After
  /// such a wait has timed out, `flush` returns immediately until the lines that were pending then
  /// have been written. For standard error, and for a destination that is not a regular file, this
  /// is the same as [#writer], which never waits.
  public PrintWriter flushingWriter() {
    return isRegularFile ? new PrintWriter(new LineSplitter(this::offer, this::flush)) : writer();
  }

  /// Queues a line without blocking, or drops it if the queue is full.
  synchronized void offer(String line) {
    if (offeredLines++ == completedLines) {
      lastProgressNs = System.nanoTime();
    }
    if (queue.length() >= capacityChars) {
      countDrop();
    } else {
      queue.append(line).append('\n');
      notifyAll();
    }
  }

  /// Like [#offer], for lines that can come in floods. They are formatted on the writer thread, and
  /// have their own queue, so they cannot displace other lines.
  public synchronized void offerDeferred(Supplier<String> line) {
    if (deferred.size() >= DEFERRED_CAPACITY) {
      offeredLines++;
      countDrop();
    } else {
      deferred.add(line);
      notifyAll();
    }
  }

  private void countDrop() {
    droppedSinceMarker++;
    droppedLines++;
    lastDropNs = System.nanoTime();
  }

  /// Moves a batch of deferred lines to the queue, formatting them outside the lock.
  private void formatDeferred() {
    for (int i = 0; i < DEFERRED_BATCH; i++) {
      Supplier<String> next;
      synchronized (this) {
        if (deferred.isEmpty() || queue.length() >= capacityChars) {
          return;
        }
        next = deferred.element();
      }
      String line = next.get();
      synchronized (this) {
        deferred.remove();
        offer(line);
      }
    }
  }

  /// Asks the writer thread to reopen the file. Has no effect on a standard stream.
  synchronized void reopen() {
    isReopenRequested = !(destination instanceof StandardStream);
    notifyAll();
  }

  private synchronized void flush() {
    if (completedLines >= offeredAtFlushTimeout && awaitWritten(offeredLines, FLUSH_TIMEOUT) > 0) {
      offeredAtFlushTimeout = offeredLines;
    }
  }

  /// Waits until the lines offered so far are written or the timeout expires, and returns how many
  /// of them are still pending.
  synchronized long awaitWritten(Duration timeout) {
    return awaitWritten(offeredLines + deferred.size(), timeout);
  }

  private synchronized long awaitWritten(long targetCount, Duration timeout) {
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    try {
      while (completedLines < targetCount && deadlineNs - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return Math.max(0, targetCount - completedLines);
  }

  /// The lines that the writer thread took from the queue, the number of lines dropped after them,
  /// and the value of `offeredLines` at that time.
  private record Batch(StringBuilder text, long droppedCount, long offeredCount) {}

  private synchronized Batch takeBatch() throws InterruptedException {
    while (queue.isEmpty() && deferred.isEmpty() && !isReopenRequested && !isClosed) {
      wait();
    }
    var batch = new Batch(queue, droppedSinceMarker, offeredLines);
    queue = new StringBuilder();
    droppedSinceMarker = 0;
    return batch;
  }

  private synchronized void complete(Batch batch) {
    completedLines = batch.offeredCount();
    lastProgressNs = System.nanoTime();
    notifyAll();
  }

  private void writeLoop() {
    try {
      while (!isClosed) {
        formatDeferred();
        Batch batch = takeBatch();
        if (batch.droppedCount() > 0) {
          batch.text().append(markerFormatter.apply(batch.droppedCount())).append('\n');
          warn("dropped " + batch.droppedCount() + " lines: the queue was full");
        }
        write(ByteBuffer.wrap(batch.text().toString().getBytes(UTF_8)));
        complete(batch);
      }
      if (!(destination instanceof StandardStream)) {
        channel.close();
      }
    } catch (IOException e) {
      warn("cannot close: " + UserFile.reason(e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void write(ByteBuffer bytes) throws InterruptedException {
    do {
      if (isReopenRequested) {
        reopenDestination(bytes);
      }
      try {
        if (bytes.hasRemaining() && channel.write(bytes) == 0) {
          Thread.sleep(RETRY_DELAY);
        }
        writeError = "";
      } catch (IOException e) {
        String reason = "cannot write: " + UserFile.reason(e);
        if (!reason.equals(writeError)) {
          writeError = reason;
          warn(reason + "; retrying");
        }
        Thread.sleep(RETRY_DELAY);
      }
    } while (bytes.hasRemaining() && !isClosed);
  }

  private void reopenDestination(ByteBuffer pending) {
    isReopenRequested = false;
    try {
      WritableByteChannel oldChannel = channel;
      channel = destination.open();
      reopenError = "";
      // Rewind to the start of a partly written line, so that the new file gets the whole line.
      while (pending.position() > 0 && pending.get(pending.position() - 1) != '\n') {
        pending.position(pending.position() - 1);
      }
      oldChannel.close();
    } catch (IOException e) {
      reopenError = "cannot reopen: " + UserFile.reason(e) + "; still writing to the old file";
      warn(reopenError);
    }
  }

  private void warn(String problem) {
    String message = "output " + name + ": " + problem;
    if (name.equals("log")) {
      System.err.println("warning: " + message); // The log cannot report its own failure.
    } else {
      errorLog.warn(message);
    }
  }

  synchronized ComponentStatus status() {
    long nowNs = System.nanoTime();
    String reason = writeError.isEmpty() ? reopenError : writeError;
    if (reason.isEmpty()
        && offeredLines > completedLines
        && nowNs - lastProgressNs > STALL_TIMEOUT_NS) {
      reason = "blocked for " + TimeUnit.NANOSECONDS.toSeconds(nowNs - lastProgressNs) + " s";
    } else if (reason.isEmpty() && droppedLines > 0 && nowNs - lastDropNs < DROP_REPORT_PERIOD_NS) {
      reason = "dropped lines in the last minute";
    }
    var metrics = new Metrics();
    metrics.counter("dropped", "Lines dropped at a full queue", droppedLines);
    metrics.counter("lines", "Lines offered to the output", offeredLines);
    metrics.gauge(
        "pending", "Lines waiting to be written", offeredLines - completedLines + deferred.size());
    String action =
        "check the free disk space, the permissions, or the program that reads this output";
    return Row.instance(RowDetails.Kind.OUTPUT, name)
        .measured(offeredLines + " lines, " + droppedLines + " dropped", metrics)
        .problem(
            Optional.of(new Problem(reason, action)).filter(problem -> !problem.fact().isEmpty()))
        .build();
  }

  private void flushOrWarn() {
    long pending = awaitWritten(FLUSH_TIMEOUT);
    // Do not warn about the log itself: the warning would go to standard error, which may block.
    if (pending > 0 && !name.equals("log")) {
      warn("up to " + pending + " lines were not written before exit");
    }
  }

  @Override
  public void close() {
    flushOrWarn();
    OPEN_OUTPUTS.remove(this);
    synchronized (this) {
      isClosed = true;
      notifyAll();
    }
  }
}
