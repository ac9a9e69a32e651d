package org.vexor.masque.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.vexor.masque.MasqueLab;

/// The client side of a CONNECT-UDP tunnel, which records its response, payloads and failure.
public final class RecordedTunnel implements ResponseHandler, UdpFlowHandler {
  public final CompletableFuture<UdpFlow> flow = new CompletableFuture<>();
  public final CompletableFuture<ResponseHead> head = new CompletableFuture<>();
  public final CompletableFuture<RequestFailure> failure = new CompletableFuture<>();
  public final CompletableFuture<FlowEnd> end = new CompletableFuture<>();
  public final Queue<byte[]> received = new ConcurrentLinkedQueue<>();

  @Override
  public StreamListener response(RequestStream stream, ResponseHead response) {
    head.complete(response);
    var newFlow = new UdpFlow(stream, this, new FlowCounters());
    if (response.isSuccess()) {
      assertTrue(response.capsuleProtocolError().isEmpty());
      newFlow.open();
      flow.complete(newFlow);
    }
    return newFlow;
  }

  @Override
  public void failed(RequestFailure cause) {
    failure.complete(cause);
  }

  @Override
  public void payload(ByteBuf payload) {
    received.add(ByteBufUtil.getBytes(payload));
  }

  @Override
  public void ended(FlowEnd reason) {
    end.complete(reason);
  }

  /// Waits until the tunnel is open, and sends a payload on its event loop.
  public UdpFlow.Sent send(byte[] payload) throws Exception {
    UdpFlow openFlow = MasqueLab.await(flow);
    return MasqueLab.await(
        CompletableFuture.supplyAsync(
            () -> {
              UdpFlow.Sent sent = openFlow.send(Unpooled.wrappedBuffer(payload));
              openFlow.flush();
              return sent;
            },
            openFlow.stream().eventLoop()));
  }

  public int maxPayloadBytes() throws Exception {
    UdpFlow openFlow = MasqueLab.await(flow);
    return MasqueLab.await(
        CompletableFuture.supplyAsync(openFlow::maxPayloadBytes, openFlow.stream().eventLoop()));
  }

  /// Sends one payload of each length, and asserts that each is echoed unchanged.
  public void assertEchoes(int... lengths) throws Exception {
    for (int length : lengths) {
      assertEquals(UdpFlow.Sent.QUEUED, send(bytes(length)), length + " bytes");
      MasqueLab.await("an echo of length " + length, () -> !received.isEmpty());
      assertArrayEquals(bytes(length), received.remove());
    }
  }

  /// Returns pseudorandom bytes, which are always the same for the same length.
  public static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }
}
