package org.vexor.masque.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.bind.PeerHeader;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http.UdpFlowHandler;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// The client side of a tunnel of any type, so that one test can cover all types. It sends chunks
/// of data and counts the bytes that it receives.
final class AnyTunnel implements ResponseHandler, UdpFlowHandler, StreamListener {
  /// CONNECT-UDP, CONNECT, a forwarded HTTP request, CONNECT-IP and bound UDP, in that order.
  enum Type {
    UDP,
    TCP,
    HTTP,
    IP,
    BIND;

    boolean isStream() {
      return this == TCP || this == HTTP;
    }
  }

  final CompletableFuture<ResponseHead> responseHead = new CompletableFuture<>();
  final AtomicLong receivedBytes = new AtomicLong();
  volatile boolean ended;
  private volatile Optional<Channel> http1Channel = Optional.empty();
  private final Type type;
  private final int targetPort;
  private final CompletableFuture<RequestStream> stream = new CompletableFuture<>();
  private Optional<UdpFlow> flow = Optional.empty();

  /// Creates a client for the target that listens on `targetPort` on loopback.
  AnyTunnel(Type type, int targetPort) {
    this.type = type;
    this.targetPort = targetPort;
  }

  RequestHead requestHead(FieldLines fields) {
    String target = "127.0.0.1:" + targetPort;
    return switch (type) {
      case UDP ->
          RequestHead.connectUdp("localhost", ProxyLab.TEMPLATE.path(UdpTarget.of(target)), fields);
      case TCP -> RequestHead.connectTcp(target, fields);
      case HTTP ->
          new RequestHead(
              "POST",
              Optional.empty(),
              "http",
              target,
              "/",
              fields.with("content-length", "99999999"));
      case IP -> RequestHead.connectIp("localhost", "/.well-known/masque/ip/*/*/", fields);
      case BIND -> BoundRequest.head(ProxyLab.TEMPLATE, fields);
    };
  }

  @Override
  public StreamListener response(RequestStream requestStream, ResponseHead response) {
    if (response.isSuccess() && !type.isStream()) {
      flow = Optional.of(new UdpFlow(requestStream, this, new FlowCounters()));
      flow.get().open();
      if (type == Type.BIND) {
        BoundRequest.begin(flow.get());
      }
    }
    if (response.isSuccess()) {
      stream.complete(requestStream);
    }
    responseHead.complete(response);
    return flow.isPresent() ? flow.get() : this;
  }

  /// Sends one chunk, or schedules it for when the proxy has accepted the request.
  void send() {
    if (http1Channel.isPresent()) {
      var _ =
          http1Channel.get().writeAndFlush(Unpooled.wrappedBuffer(new byte[AnyTarget.CHUNK_BYTES]));
    }
    var _ =
        stream.thenAccept(openStream -> openStream.eventLoop().execute(() -> write(openStream)));
  }

  /// Acts on the stream, once the proxy has accepted the request.
  void onStream(Consumer<RequestStream> action) {
    var _ = stream.thenAccept(open -> open.eventLoop().execute(() -> action.accept(open)));
  }

  private void write(RequestStream openStream) {
    if (ended) {
      return;
    }
    ByteBuf payload = Unpooled.buffer();
    if (type == Type.BIND) {
      PeerHeader.write(payload, 0, Endpoint.loopback(targetPort).low(), targetPort);
    }
    payload.writeBytes(
        type == Type.IP
            ? AnyTarget.packet(AnyTarget.CLIENT_ADDRESS, "127.0.0.1", targetPort)
            : Unpooled.wrappedBuffer(new byte[AnyTarget.CHUNK_BYTES]));
    flow.ifPresentOrElse(udpFlow -> udpFlow.send(payload), () -> openStream.write(payload));
    openStream.flush();
  }

  /// Writes the request of an [Type#HTTP] tunnel to `channel` as raw HTTP/1.1, because Vexor's own
  /// client cannot send a forward proxy request over HTTP/1.1.
  void sendOverHttp1(Channel channel, FieldLines fields) {
    channel
        .pipeline()
        .addLast(
            new SimpleChannelInboundHandler<ByteBuf>() {
              @Override
              protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                // The first read is the response head, with its status code at offset 9, after
                // "HTTP/1.1 ".
                if (responseHead.isDone()) {
                  data(bytes);
                } else {
                  responseHead.complete(
                      new ResponseHead(
                          Integer.parseInt(
                              bytes.toString(
                                  bytes.readerIndex() + 9, 3, StandardCharsets.US_ASCII)),
                          FieldLines.EMPTY));
                }
              }

              @Override
              public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                closed();
              }
            });
    channel.closeFuture().addListener(_ -> closed());
    var text =
        new StringBuilder(
            "POST http://127.0.0.1:%1$d/ HTTP/1.1\r\nHost: 127.0.0.1:%1$d\r\n"
                .formatted(targetPort));
    requestHead(fields)
        .fields()
        .lines()
        .forEach(line -> text.append(line.getKey() + ": " + line.getValue() + "\r\n"));
    var _ = channel.writeAndFlush(Unpooled.copiedBuffer(text + "\r\n", StandardCharsets.US_ASCII));
    http1Channel = Optional.of(channel);
  }

  @Override
  public void failed(RequestFailure failure) {
    responseHead.completeExceptionally(new AssertionError(failure.toString()));
  }

  @Override
  public void payload(ByteBuf payload) {
    data(payload);
  }

  @Override
  public void data(ByteBuf bytes) {
    receivedBytes.addAndGet(bytes.readableBytes());
  }

  @Override
  public void writable() {}

  @Override
  public void ended(FlowEnd end) {
    closed();
  }

  @Override
  public void finished() {
    closed();
  }

  @Override
  public void aborted(long code) {
    closed();
  }

  @Override
  public void closed() {
    ended = true;
  }
}
