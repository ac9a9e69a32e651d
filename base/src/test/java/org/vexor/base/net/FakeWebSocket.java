package org.vexor.base.net;

import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// One connection attempt, whose server is played by the test.
final class FakeWebSocket implements WebSocket {
  final WebSocketServer server;
  final Listener listener;
  final CompletableFuture<WebSocket> handshake = new CompletableFuture<>();
  final List<String> sent = new ArrayList<>();

  /// The result of each write.
  CompletableFuture<WebSocket> write = CompletableFuture.completedFuture(this);

  int pings;
  long demand;
  boolean isAborted;

  FakeWebSocket(WebSocketServer server, Listener listener) {
    this.server = server;
    this.listener = listener;
  }

  void accept() {
    listener.onOpen(this);
    handshake.complete(this);
  }

  void receive(String text, boolean last) {
    demand--;
    var _ = listener.onText(this, text, last);
  }

  void pong() {
    demand--;
    var _ = listener.onPong(this, ByteBuffer.allocate(0));
  }

  @Override
  public CompletableFuture<WebSocket> sendText(CharSequence data, boolean last) {
    sent.add(data.toString());
    return write;
  }

  @Override
  public CompletableFuture<WebSocket> sendPing(ByteBuffer message) {
    pings++;
    return write;
  }

  @Override
  public CompletableFuture<WebSocket> sendBinary(ByteBuffer data, boolean last) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<WebSocket> sendPong(ByteBuffer message) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<WebSocket> sendClose(int status, String reason) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void request(long count) {
    demand += count;
  }

  @Override
  public String getSubprotocol() {
    return "";
  }

  @Override
  public boolean isOutputClosed() {
    return isAborted;
  }

  @Override
  public boolean isInputClosed() {
    return isAborted;
  }

  @Override
  public void abort() {
    isAborted = true;
  }
}
