package org.vexor.packet.socket;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.vexor.linux.Errno;
import org.vexor.linux.socket.ReceiveBatch;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;

/// Reads a socket's error queue and reports ICMP port unreachable errors to the handler. Not
/// thread-safe.
final class ErrorReader {
  /// The maximum number of errors that one system call reads. Larger backlogs are rare, because
  /// hosts rate-limit their ICMP errors.
  private static final int BATCH_SIZE = 16;

  /// How many bytes to keep of the original payload that an ICMP error quotes. The start of the
  /// payload is enough to identify the datagram.
  private static final int QUOTED_BYTES = 128;

  /// The maximum number of system calls per [#read], so that spoofed ICMP errors cannot starve the
  /// port.
  private static final int MAX_CALLS = 4;

  private final ReceiveBatch batch = new ReceiveBatch(Arena.ofAuto(), BATCH_SIZE, QUOTED_BYTES);
  private final ByteBuffer quotedPayload = batch.payload().asByteBuffer().asReadOnlyBuffer();

  /// Reads the queued errors of `port` with at most [#MAX_CALLS] system calls, and passes each port
  /// unreachable error to [DatagramHandler#onUndelivered].
  void read(SocketPort port, DatagramHandler handler) {
    int errorCount = BATCH_SIZE;
    for (int call = 0; call < MAX_CALLS && errorCount == BATCH_SIZE && port.isOpen(); call++) {
      errorCount = batch.receiveErrors(port.number());
      for (int i = 0; i < errorCount && port.isOpen(); i++) {
        if (batch.reportedByHost(i) == Errno.ECONNREFUSED) {
          int offset = Math.toIntExact(batch.offset(i));
          handler.onUndelivered(
              port,
              new Endpoint(batch.sourceHigh(i), batch.sourceLow(i), batch.sourcePort(i)),
              quotedPayload.clear().position(offset).limit(offset + batch.length(i)));
        }
      }
    }
  }
}
