package org.vexor.serve.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.vexor.base.MemoryBudget;

/// The limits of an [HttpPort].
///
/// @param connections the maximum number of connections; see [ConnectionLimit]
/// @param clientBufferBytes a connection is closed if it already buffers more than this many bytes
///   when the next message is queued
/// @param totalBufferBytes the limit for the buffered requests and responses of all connections;
///   beyond it, the connection that buffers the most is closed
/// @param writeTimeout the timeout for each chunk of a streamed response
/// @param idleTimeout a connection without traffic for this long is closed; a WebSocket is pinged
///   after a quarter of this time
public record HttpLimits(
    int connections,
    long clientBufferBytes,
    long totalBufferBytes,
    Duration writeTimeout,
    Duration idleTimeout) {
  /// The maximum length of the request line. It is large because single sign-on redirects carry
  /// tokens in the URL.
  public static final int MAX_REQUEST_LINE_BYTES = 64 << 10;

  /// The maximum size of all headers. Single sign-on cookies can exceed Netty's default of 8 KiB.
  public static final int MAX_HEADER_BYTES = 64 << 10;

  /// The maximum size of a request body. It is large enough for a full JSON-RPC batch of
  /// maximum-size transactions.
  public static final int MAX_BODY_BYTES = 1 << 20;

  /// The default limits, which depend on the size of the heap.
  public static final HttpLimits DEFAULT =
      new HttpLimits(
          MemoryBudget.HTTP_CONNECTIONS.limit(),
          Math.min(16 << 20, MemoryBudget.HTTP_BUFFERS.bytes() / 2),
          MemoryBudget.HTTP_BUFFERS.bytes(),
          Duration.ofSeconds(30),
          Duration.ofSeconds(120));

  /// The limits of a server that does not share the heap with a node. The total buffer limit is an
  /// eighth of the heap, clamped to between 48 MiB and 256 MiB.
  public static final HttpLimits STANDALONE =
      new HttpLimits(
          4_096,
          16 << 20,
          Math.clamp(MemoryBudget.HEAP_BYTES / 8, 48 << 20, 256 << 20),
          DEFAULT.writeTimeout(),
          DEFAULT.idleTimeout());

  /// Adds a [#codec] to a connection of a server other than an [HttpPort]. What it buffers counts
  /// against the total buffer limit of the process.
  public static void addCodec(Channel connection, Refusals refusals) {
    addCodec(connection, BufferBudget.PROCESS.open(connection, refusals));
  }

  static void addCodec(Channel connection, BufferBudget.Account account) {
    var meter = new InputMeter(account);
    connection.pipeline().addLast(meter.beforeDecoder(), codec(), meter.afterDecoder());
  }

  /// Creates an HTTP codec that enforces [#MAX_REQUEST_LINE_BYTES] and [#MAX_HEADER_BYTES].
  public static HttpServerCodec codec() {
    return new HttpServerCodec(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES));
  }

  /// The 503 response for a connection that exceeds the connection limit.
  static FullHttpResponse rejectConnection(int limit) {
    FullHttpResponse response = rejection(503, "the limit of " + limit + " connections is reached");
    response.headers().set(HttpHeaderNames.RETRY_AFTER, 1);
    return response;
  }

  /// A plain-text error response with the header `Connection: close`.
  static FullHttpResponse rejection(int status, String reason) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(status),
            Unpooled.copiedBuffer(reason + "\n", StandardCharsets.UTF_8));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
        .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    return response;
  }
}
