package org.vexor.bench.masque;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http.UdpFlowHandler;

/// One tunnel to an echo server. Datagrams are numbered and the path keeps their order, so a gap in
/// the echoes is loss. Event loop only, except for [#opened].
final class PumpedTunnel implements ResponseHandler, UdpFlowHandler {
  /// After this long without an echo, all datagrams in flight count as lost.
  private static final long LOSS_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private final CompletableFuture<UdpFlow> opened = new CompletableFuture<>();
  private final ByteBuf datagram;
  private final int window;
  private long sent;
  private long received;
  private long lost;

  /// The number after the last one that was echoed or counted as lost.
  private long settled;

  private long lastEchoNs;

  /// @param window the datagrams to keep in flight; 0 if the caller uses [#send]
  PumpedTunnel(int sizeBytes, int window) {
    this.datagram = Unpooled.directBuffer(sizeBytes).writeZero(sizeBytes);
    this.window = window;
  }

  CompletableFuture<UdpFlow> opened() {
    return opened;
  }

  @Override
  public StreamListener response(RequestStream stream, ResponseHead head) {
    var flow = new UdpFlow(stream, this, new FlowCounters());
    if (head.isSuccess()) {
      flow.open();
      opened.complete(flow);
    } else {
      opened.completeExceptionally(new IllegalStateException("refused: " + head));
    }
    return flow;
  }

  @Override
  public void failed(RequestFailure failure) {
    opened.completeExceptionally(new IllegalStateException("refused: " + failure));
  }

  void fillWindow() {
    lastEchoNs = System.nanoTime();
    while (sent - settled < window) {
      send();
    }
  }

  /// Sends one datagram. If the queue is full, it counts as lost.
  void send() {
    datagram.setLong(0, sent++).setIndex(0, datagram.capacity());
    UdpFlow.Sent _ = opened.join().send(datagram);
  }

  /// Counts the datagrams in flight as lost if the timeout has expired.
  void checkTimeout() {
    long nowNs = System.nanoTime();
    if (sent > settled && nowNs - lastEchoNs > LOSS_TIMEOUT_NS) {
      lost += sent - settled;
      settled = sent;
      fillWindow();
    }
  }

  @Override
  public void payload(ByteBuf payload) {
    long number = payload.getLong(payload.readerIndex());
    received++;
    if (number >= settled) {
      lost += number - settled;
      settled = number + 1;
    } else {
      // It was already counted as lost.
      lost--;
    }
  }

  @Override
  public void payloadsRead() {
    fillWindow();
  }

  @Override
  public void ended(FlowEnd end) {
    opened.completeExceptionally(new IllegalStateException("the tunnel ended: " + end));
  }

  long sent() {
    return sent;
  }

  long received() {
    return received;
  }

  long lost() {
    return lost;
  }
}
