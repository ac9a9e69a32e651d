package org.vexor.masque.http2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

final class ResetLimitTest {
  private final EmbeddedChannel clientChannel = new EmbeddedChannel();
  private final EmbeddedChannel serverChannel = new EmbeddedChannel();
  private int nextStatus;

  @ParameterizedTest
  @CsvSource({"200, 10000, true", "407, 1900, true", "407, 2100, false"})
  void onlyAClientWithATunnelMayResetThousandsOfStreams(
      int firstStatus, int refusals, boolean staysOpen) {
    var _ =
        Http2Connection.server(
            serverChannel,
            Http2Options.SERVER,
            (stream, _) -> {
              stream.respond(new ResponseHead(nextStatus, FieldLines.EMPTY), nextStatus != 200);
              return NoopStreamListener.STREAM;
            });
    Http2Connection client = Http2Connection.client(clientChannel, Http2Options.CLIENT);
    nextStatus = firstStatus;
    request(client, _ -> {});
    nextStatus = 502;
    for (int i = 0; i < refusals && serverChannel.isOpen(); i++) {
      request(client, stream -> stream.abort(StreamError.CANCELLED));
    }
    assertEquals(staysOpen, serverChannel.isOpen());
    boolean _ = clientChannel.finishAndReleaseAll();
    boolean _ = serverChannel.finishAndReleaseAll();
  }

  @Test
  void malformedRequestsCountToo() {
    var _ =
        Http2Connection.server(
            serverChannel, Http2Options.SERVER, (_, _) -> NoopStreamListener.STREAM);
    ByteBuf frames = Unpooled.buffer().writeBytes(Http2CodecUtil.connectionPrefaceBuf());
    frames.writeMedium(0).writeByte(Http2FrameTypes.SETTINGS).writeByte(0).writeInt(0);
    for (int stream = 1; stream < 2 * 2_100; stream += 2) {
      // END_HEADERS, and the pseudo-header ":method: GET" twice.
      frames.writeMedium(2).writeByte(Http2FrameTypes.HEADERS).writeByte(4).writeInt(stream);
      frames.writeShort(0x8282);
    }
    boolean _ = serverChannel.writeInbound(frames);
    assertFalse(serverChannel.isOpen());
    boolean _ = serverChannel.finishAndReleaseAll();
  }

  private void request(Http2Connection client, Consumer<RequestStream> onResponse) {
    client.request(
        RequestHead.connectTcp("192.0.2.1:9", FieldLines.EMPTY),
        new ResponseHandler() {
          @Override
          public StreamListener response(RequestStream stream, ResponseHead head) {
            onResponse.accept(stream);
            return NoopStreamListener.STREAM;
          }

          @Override
          public void failed(RequestFailure failure) {
            throw new AssertionError(failure.toString());
          }
        });
    boolean isBusy = true;
    while (isBusy) {
      isBusy = transfer(clientChannel, serverChannel);
      isBusy |= transfer(serverChannel, clientChannel);
    }
  }

  private static boolean transfer(EmbeddedChannel from, EmbeddedChannel to) {
    from.runPendingTasks();
    ByteBuf bytes = from.readOutbound();
    if (bytes != null && to.isOpen()) {
      boolean _ = to.writeInbound(bytes);
    } else if (bytes != null) {
      bytes.release();
    }
    return bytes != null;
  }
}
