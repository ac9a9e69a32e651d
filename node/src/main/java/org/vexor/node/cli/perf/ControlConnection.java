package org.vexor.node.cli.perf;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.vexor.base.net.DeadlineInputStream;
import org.vexor.node.cli.perf.ControlMessage.Kind;
import org.vexor.packet.Endpoint;

/// The TCP connection between the two sides. Owns its socket. Not thread-safe.
final class ControlConnection implements AutoCloseable {
  /// Covers a NIC reset, which attaching or detaching XDP can cause, and TCP's backoff after it.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  /// Bounds the whole test, including a write to a peer that does not read.
  private static final int LIFETIME_MINUTES = 15;

  private final Socket socket;
  private final CompletableFuture<Boolean> lifetime = new CompletableFuture<>();

  ControlConnection(Socket socket) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    var _ =
        lifetime
            .completeOnTimeout(true, LIFETIME_MINUTES, TimeUnit.MINUTES)
            .thenRun(() -> CloseHelper.quietClose(socket));
  }

  Endpoint local() {
    return Endpoint.of(socket.getLocalAddress(), socket.getLocalPort());
  }

  Endpoint peer() {
    return Endpoint.of(socket.getInetAddress(), socket.getPort());
  }

  void send(Kind kind) throws IOException {
    send(new ControlMessage(kind, 0, 0));
  }

  void send(ControlMessage message) throws IOException {
    socket.getOutputStream().write(message.encode());
  }

  /// Reads a message of an expected kind, or returns empty if none begins within the timeout.
  Optional<ControlMessage> poll(Duration timeout, Kind... expected) throws IOException {
    var bytes = new byte[ControlMessage.BYTES];
    int length;
    try {
      length = new DeadlineInputStream(socket, timeout).read(bytes);
    } catch (SocketTimeoutException _) {
      return Optional.empty();
    }
    var rest = new DeadlineInputStream(socket, Duration.ofSeconds(1));
    if (length < 0
        || length + rest.readNBytes(bytes, length, bytes.length - length) < bytes.length) {
      throw new EOFException("the peer closed the control connection");
    }
    var message = ControlMessage.parse(bytes).filter(m -> List.of(expected).contains(m.kind()));
    if (message.isEmpty()) {
      throw new ProtocolException("invalid control message, possibly from another version");
    }
    return message;
  }

  ControlMessage read(Duration timeout, Kind... expected) throws IOException {
    return poll(timeout, expected)
        .orElseThrow(() -> new IOException("no response in " + timeout.toSeconds() + " s"));
  }

  @Override
  public void close() {
    boolean _ = lifetime.complete(true);
  }
}
