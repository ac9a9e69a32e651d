package org.vexor.masque.relay;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// Relays a TCP tunnel between a request stream and a TCP connection. Confined to the stream's
/// event loop; the connection may run on another.
public final class TcpRelay implements StreamListener {
  private final SocketStream socket;
  private final RelaySide near;
  private final Outcome outcome;

  /// Observes the tunnel, on the stream's event loop.
  public interface Outcome {
    /// Called once, when the tunnel has ended and its connection is closing.
    ///
    /// @param reason a human-readable reason, which is `finished` if both directions closed cleanly
    /// @param connectionFailed whether the TCP connection failed
    void over(String reason, boolean connectionFailed, long toConnectionBytes, long toStreamBytes);

    /// Called when bytes have arrived from the stream.
    default void onStreamData() {}
  }

  /// Creates a relay. The caller must make it the stream's listener, and call [#begin].
  ///
  /// @param connection the TCP connection, with auto-read disabled and half-closure allowed; it is
  ///   closed with the tunnel
  /// @param connectionError the error with which the stream is aborted if the connection fails
  public TcpRelay(
      RequestStream stream, Channel connection, StreamError connectionError, Outcome outcome) {
    this.outcome = outcome;
    socket = new SocketStream(connection, stream.eventLoop());
    near = new RelaySide(stream, connectionError, socket, /* isFarASocket= */ true, this::onEnded);
    socket.setListener(near.other());
  }

  private void onEnded(String reason, boolean failed, long toConnectionBytes, long toStreamBytes) {
    outcome.over(failed ? socket.failure() : reason, failed, toConnectionBytes, toStreamBytes);
  }

  /// Starts reading from the connection. Thread-safe.
  public void begin() {
    socket.begin();
  }

  @Override
  public void data(ByteBuf bytes) {
    outcome.onStreamData();
    near.data(bytes);
  }

  @Override
  public void aborted(long code) {
    near.aborted(code);
  }

  @Override
  public void dataRead() {
    near.dataRead();
  }

  @Override
  public void writable() {
    near.writable();
  }

  @Override
  public void finished() {
    near.finished();
  }

  @Override
  public void stopped() {
    near.stopped();
  }

  @Override
  public void closed() {
    near.closed();
  }
}
