package org.vexor.masque.relay;

import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.RequestStream;

/// Delays the report that one end of a TCP tunnel has gone away after closing cleanly.
///
/// The report makes the last relay close its connection, and a write by the remaining end then
/// causes a reset that discards what is still queued for it. A relay cannot see when those bytes
/// are delivered, so the delay grows with their number. A program that only writes has been sent
/// few bytes and is told soon. A program that reads does not need the report: it sees the FIN.
final class Linger {
  private static final long SLOWEST_READER_BYTES_PER_SECOND = 16_000;

  /// Covers the megabytes that socket buffers and stream windows can hold.
  private static final long MAX_SECONDS = 600;

  private Linger() {}

  /// Runs `report` on the event loop of `stream`, to which `bytesWritten` were written.
  static void schedule(RequestStream stream, long bytesWritten, Runnable report) {
    var _ = stream.eventLoop().schedule(report, seconds(bytesWritten), TimeUnit.SECONDS);
  }

  static long seconds(long bytesWritten) {
    return Math.min(MAX_SECONDS, 2 + bytesWritten / SLOWEST_READER_BYTES_PER_SECOND);
  }
}
