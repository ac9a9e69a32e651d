package org.vexor.masque.front;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Selects the protocol from a connection's first bytes: SOCKS, HTTP CONNECT or HTTP forwarding.
final class ProtocolDetector extends ByteToMessageDecoder {
  private static final String CONNECT = "CONNECT ";

  private final SocksServices services;

  ProtocolDetector(SocksServices services) {
    this.services = services;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    byte first = bytes.getByte(bytes.readerIndex());
    ChannelPipeline pipeline = context.pipeline();
    // An HTTP request starts with a capital letter. For any other first byte, the SOCKS handlers
    // that are already in the pipeline handle the connection.
    if (first >= 'A' && first <= 'Z') {
      if (bytes.readableBytes() < CONNECT.length()) {
        return;
      }
      pipeline.remove(FrontConnection.DECODER);
      pipeline.remove(FrontConnection.ENCODER);
      pipeline.remove(SocksConnection.class);
      String start =
          bytes.toString(bytes.readerIndex(), CONNECT.length(), StandardCharsets.US_ASCII);
      if (start.equals(CONNECT)) {
        HttpConnectHandler.begin(pipeline, services);
      } else {
        HttpForwarding.begin(context.channel(), services);
      }
    }
    pipeline.remove(this);
  }
}
