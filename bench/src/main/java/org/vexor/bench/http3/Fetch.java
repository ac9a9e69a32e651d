package org.vexor.bench.http3;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;

/// Downloads a response, and verifies it against the server's digest.
final class Fetch extends Http3RequestStreamInboundHandler {
  private final String transport;
  private final Exchange exchange = new Exchange();
  private final MessageDigest digest = Content.sha256();
  private final CompletableFuture<Boolean> equal = new CompletableFuture<>();
  private String expectedDigest = "";
  private long received;

  private Fetch(String transport) {
    this.transport = transport;
  }

  /// Downloads `bytes`, prints the result, and returns whether the digest matched.
  static boolean run(QuicChannel connection, String transport, String host, long bytes)
      throws Exception {
    var fetch = new Fetch(transport);
    QuicStreamChannel stream = Http3.newRequestStream(connection, fetch).sync().getNow();
    var request = new DefaultHttp3HeadersFrame();
    request.headers().method("GET").scheme("https").authority(host).path("/" + bytes);
    stream.writeAndFlush(request).addListener(QuicStreamChannel.SHUTDOWN_OUTPUT).sync();
    return fetch.equal.get();
  }

  @Override
  protected void channelRead(ChannelHandlerContext context, Http3HeadersFrame response) {
    expectedDigest = String.valueOf(response.headers().get(FileServer.DIGEST));
  }

  @Override
  protected void channelRead(ChannelHandlerContext context, Http3DataFrame data) {
    try {
      received += data.content().readableBytes();
      digest.update(data.content().nioBuffer());
    } finally {
      boolean _ = data.release();
    }
  }

  @Override
  protected void channelInputClosed(ChannelHandlerContext context) {
    String actualDigest = "sha-256=:" + Base64.getEncoder().encodeToString(digest.digest()) + ":";
    exchange.print("client", "download", transport, received, actualDigest.equals(expectedDigest));
    equal.complete(actualDigest.equals(expectedDigest));
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    equal.completeExceptionally(new IllegalStateException("closed after " + received + " bytes"));
    context.fireChannelInactive();
  }
}
