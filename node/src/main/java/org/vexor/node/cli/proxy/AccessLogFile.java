package org.vexor.node.cli.proxy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.vexor.base.Shutdown;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.proxy.tunnel.TunnelRecord;
import org.vexor.node.log.LineOutput;

/// The proxy's access log. A background thread writes one JSON line for each completed request.
/// Records wait in a bounded queue; when it is full, new records are dropped and counted.
public final class AccessLogFile implements AccessLog, AutoCloseable {
  private static final int QUEUE_CAPACITY = 8_192;
  private static final double NS_PER_MS = 1e6;

  /// How long [#close] waits for the queued records to be written.
  private static final long CLOSE_TIMEOUT_MS = 500;

  private final BlockingQueue<TunnelRecord> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
  private final LongAdder dropped = new LongAdder();
  private final PrintWriter out;
  private final Thread writerThread;
  private volatile boolean closed;

  private AccessLogFile(PrintWriter out) {
    this.out = out;
    writerThread = Thread.ofPlatform().daemon().name("access-log").start(this::writeUntilClosed);
  }

  /// Creates an access log that appends to `file`. The file has a second bounded queue, for
  /// formatted lines. If that queue overflows, a JSON marker line in the file gives the number of
  /// lost lines, which [#dropped] does not include.
  public static AccessLogFile append(Path file) throws IOException {
    return new AccessLogFile(
        LineOutput.file("access-log", file, LineOutput.JSON_MARKER).flushingWriter());
  }

  /// Creates an access log that writes to `out`. Closing the log does not close `out`.
  public static AccessLogFile to(PrintWriter out) {
    return new AccessLogFile(out);
  }

  /// Queues the record of a completed request, or drops it if the queue is full. Never blocks.
  @Override
  public void ended(TunnelRecord record) {
    if (!queue.offer(record)) {
      dropped.increment();
    }
  }

  /// Returns the number of records that were dropped because the queue was full.
  public long dropped() {
    return dropped.sum();
  }

  private void writeUntilClosed() {
    try {
      while (!closed || !queue.isEmpty()) {
        // Wake up several times within the close timeout, to notice that the log was closed.
        TunnelRecord next = queue.poll(CLOSE_TIMEOUT_MS / 5, TimeUnit.MILLISECONDS);
        if (next != null) {
          out.println(toJson(next));
        }
        if (queue.isEmpty()) {
          out.flush();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Formats a record. `time` is the time of formatting, `end` states how the tunnel ended or why
  /// the request was refused, and `assigned` lists the addresses assigned to the client.
  private static ObjectNode toJson(TunnelRecord record) {
    ObjectNode node =
        JsonNodeFactory.instance
            .objectNode()
            .put("time", Instant.now().toString())
            .put("version", record.version().label())
            .put("kind", record.kind())
            .put("client", record.client().getAddress().getHostAddress())
            .put("user", record.user())
            .put("status", record.status())
            .put("end", record.end())
            .put("to_target_bytes", record.toTargetBytes())
            .put("to_client_bytes", record.toClientBytes())
            .put("ms", record.durationNs() / NS_PER_MS);
    record.target().ifPresent(target -> node.put("target", target));
    if (!record.assigned().isEmpty()) {
      record.assigned().forEach(node.putArray("assigned")::add);
    }
    return node;
  }

  @Override
  public void close() {
    closed = true;
    boolean _ = Shutdown.join(writerThread, Duration.ofMillis(CLOSE_TIMEOUT_MS));
    out.flush();
  }
}
