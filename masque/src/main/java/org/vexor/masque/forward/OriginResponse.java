package org.vexor.masque.forward;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.ResponseHead;

/// Decodes an origin server's HTTP/1.1 response. Not thread-safe.
final class OriginResponse implements AutoCloseable {
  private static final int FIRST_FINAL_STATUS = 200;
  private static final int SWITCHING_PROTOCOLS = 101;

  /// The maximum size of the status line, and separately of the header section. The limit is large,
  /// to allow many cookies and long Content-Security-Policy fields.
  private static final int MAX_HEAD_BYTES = 64 << 10;

  private static final int MAX_CHUNK_BYTES = 64 << 10;

  private final Reader reader;
  private final EmbeddedChannel decoder;

  /// Whether the response that is being decoded is an interim (1xx) response.
  private boolean interim;

  /// Whether decoding has stopped, so that further input is discarded.
  private boolean ended;

  /// Receives the parts of the response.
  interface Reader {
    /// Called for an interim (1xx) response other than 101, which is reported as malformed.
    void interim(ResponseHead head);

    /// Called with the head of the final response, without its hop-by-hop fields.
    void head(ResponseHead head);

    /// Called with body bytes, which the callee must release.
    void body(ByteBuf bytes);

    /// Called when the response is complete. No other calls follow.
    void complete();

    /// Called if the response is malformed or truncated. No other calls follow.
    void malformed();
  }

  /// Creates a decoder for one response.
  ///
  /// @param isHeadRequest whether the request was HEAD, whose response never has a body
  OriginResponse(boolean isHeadRequest, Reader reader) {
    this.reader = reader;
    decoder =
        new EmbeddedChannel(
            new HttpResponseDecoder(
                new HttpDecoderConfig()
                    .setMaxInitialLineLength(MAX_HEAD_BYTES)
                    .setMaxHeaderSize(MAX_HEAD_BYTES)
                    .setMaxChunkSize(MAX_CHUNK_BYTES)) {
              @Override
              protected boolean isContentAlwaysEmpty(HttpMessage message) {
                return isHeadRequest || super.isContentAlwaysEmpty(message);
              }
            });
  }

  /// Decodes bytes, and releases them.
  void read(ByteBuf bytes) {
    if (ended) {
      bytes.release();
      return;
    }
    boolean _ = decoder.writeInbound(bytes);
    handleDecodedMessages();
  }

  /// Signals that the origin server has closed its sending direction. This completes a response
  /// that is delimited by the end of the connection; a response that is still incomplete is
  /// reported as malformed.
  void end() {
    if (!ended) {
      boolean _ = decoder.finish();
      handleDecodedMessages();
    }
    if (!ended) {
      endResponse(false);
    }
  }

  private void handleDecodedMessages() {
    Object decoded = decoder.readInbound();
    while (decoded != null) {
      try {
        // After a 101 the decoder emits raw bytes, which are ignored.
        if (!ended && decoded instanceof HttpObject part) {
          handle(part);
        }
      } finally {
        ReferenceCountUtil.release(decoded);
      }
      decoded = decoder.readInbound();
    }
  }

  private void handle(HttpObject decoded) {
    if (decoded.decoderResult().isFailure()) {
      endResponse(false);
      return;
    }
    if (decoded instanceof HttpResponse response) {
      head(response);
    }
    if (!ended && decoded instanceof HttpContent content && !interim) {
      if (content.content().isReadable()) {
        reader.body(content.content().retain());
      }
      if (decoded instanceof LastHttpContent) {
        endResponse(true);
      }
    }
  }

  private void head(HttpResponse response) {
    int status = response.status().code();
    interim = status < FIRST_FINAL_STATUS;
    var head =
        new ResponseHead(status, OriginHead.endToEnd(FieldLines.of(response.headers().entries())));
    if (status == SWITCHING_PROTOCOLS) {
      endResponse(false); // A 101 is invalid, because no upgrade was requested.
    } else if (interim) {
      reader.interim(head);
    } else {
      reader.head(head);
    }
  }

  /// Stops decoding, and reports the response as complete or as malformed.
  private void endResponse(boolean isComplete) {
    ended = true;
    if (isComplete) {
      reader.complete();
    } else {
      reader.malformed();
    }
  }

  /// Releases buffered data.
  @Override
  public void close() {
    ended = true;
    boolean _ = decoder.finishAndReleaseAll();
  }
}
