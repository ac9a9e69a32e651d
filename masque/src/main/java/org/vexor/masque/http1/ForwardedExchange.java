package org.vexor.masque.http1;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// The client-facing side of an HTTP/1.1 request that a proxy forwards to an origin server. It
/// reads the request body, writes the response, and then closes the connection. Unlike a tunnel, it
/// keeps the HTTP codec in the pipeline.
final class ForwardedExchange {
  /// The statuses whose responses have no body: No Content and Not Modified.
  private static final Set<Integer> STATUSES_WITHOUT_BODY = Set.of(204, 304);

  /// How long closing is delayed while the client is still sending its request. Closing at once
  /// would cause a TCP reset, which could discard the response before the client has read it.
  private static final long LINGER_SECONDS = 2;

  private final Http1Stream stream;
  private final HttpVersion version;
  private boolean isRequestEnded;
  private boolean responded;

  /// The last write of the response; empty until [#closeAfter] is called.
  private Optional<ChannelFuture> finalWriteFuture = Optional.empty();

  ForwardedExchange(Http1Stream stream, HttpVersion version) {
    this.stream = stream;
    this.version = version;
  }

  /// Handles a part of the request body. Anything after the end of the request, such as a pipelined
  /// request, is ignored.
  void onRequestContent(Object message) {
    if (isRequestEnded || !(message instanceof HttpContent part)) {
      return;
    }
    Optional<StreamListener> listener = stream.listener();
    if (part.decoderResult().isFailure()) {
      listener.ifPresent(streamListener -> streamListener.aborted(StreamError.MESSAGE.http3()));
      onRequestEnded();
      return;
    }
    listener.ifPresent(streamListener -> streamListener.data(part.content()));
    if (part instanceof LastHttpContent) {
      listener.ifPresent(StreamListener::finished);
      onRequestEnded();
    }
  }

  /// Called when the client has closed its sending direction. If the request is still incomplete,
  /// the listener is told that the stream was aborted.
  void onInputClosed() {
    if (!isRequestEnded) {
      stream
          .listener()
          .ifPresent(streamListener -> streamListener.aborted(StreamError.MESSAGE.http3()));
      onRequestEnded();
    }
  }

  /// Writes an interim (1xx) response, unless the client uses HTTP/1.0, which does not support
  /// them.
  void interim(ResponseHead head) {
    if (version.equals(HttpVersion.HTTP_1_1)) {
      var response =
          new DefaultFullHttpResponse(version, HttpResponseStatus.valueOf(head.status()));
      head.fields().lines().forEach(line -> response.headers().add(line.getKey(), line.getValue()));
      var _ = stream.channel().writeAndFlush(response);
    }
  }

  /// Writes the head of the final response. The caller then writes the body to the stream.
  void respond(ResponseHead head) {
    responded = true;
    stream.setUnfinished(true);
    HttpResponse response = Heads.of(head, Optional.empty());
    response.headers().set("connection", "close");
    boolean chunked =
        version.equals(HttpVersion.HTTP_1_1)
            && !head.fields().contains("content-length")
            && !STATUSES_WITHOUT_BODY.contains(head.status());
    if (chunked) {
      response.headers().set("transfer-encoding", "chunked");
    }
    var _ = stream.channel().write(response);
  }

  /// Ends the response and closes the connection, as described for [#closeAfter]. Does nothing if
  /// closing has already begun.
  void close() {
    if (finalWriteFuture.isEmpty()) {
      closeAfter(
          stream
              .channel()
              .writeAndFlush(
                  responded ? LastHttpContent.EMPTY_LAST_CONTENT : Unpooled.EMPTY_BUFFER));
    }
  }

  /// Closes the connection once `finalWrite` has completed and the request has ended. If the
  /// request has not ended after [#LINGER_SECONDS], the connection is closed anyway.
  void closeAfter(ChannelFuture finalWrite) {
    finalWriteFuture = Optional.of(stream.finishAfter(finalWrite));
    if (isRequestEnded) {
      finalWrite.addListener(ChannelFutureListener.CLOSE);
    } else {
      Channel channel = stream.channel();
      stream.setReading(true);
      var _ =
          channel
              .eventLoop()
              .schedule(
                  () -> {
                    var _ = channel.close();
                  },
                  LINGER_SECONDS,
                  TimeUnit.SECONDS);
    }
  }

  private void onRequestEnded() {
    isRequestEnded = true;
    finalWriteFuture.ifPresent(finalWrite -> finalWrite.addListener(ChannelFutureListener.CLOSE));
  }
}
