package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Selects the protocol from a connection's first bytes: SOCKS, HTTP CONNECT or HTTP forwarding.
final class ProtocolDetector extends ByteToMessageDecoder {
  private static final String CONNECT_PREFIX = "CONNECT ";

  private final SocksServices services;

  ProtocolDetector(SocksServices services) {
    this.services = services;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    byte firstByte = bytes.getByte(bytes.readerIndex());
    ChannelPipeline pipeline = context.pipeline();
    // An HTTP request starts with a capital letter. For any other first byte, the SOCKS handlers
    // that are already in the pipeline handle the connection.
    if (firstByte >= 'A' && firstByte <= 'Z') {
      if (bytes.readableBytes() < CONNECT_PREFIX.length()) {
        return;
      }
      pipeline.remove(HandshakeHandler.DECODER);
      pipeline.remove(HandshakeHandler.ENCODER);
      pipeline.remove(SocksConnection.class);
      String prefix =
          bytes.toString(bytes.readerIndex(), CONNECT_PREFIX.length(), StandardCharsets.US_ASCII);
      if (prefix.equals(CONNECT_PREFIX)) {
        HttpConnectHandler.install(pipeline, services);
      } else {
        HttpForwarding.install(context.channel(), services);
      }
    }
    pipeline.remove(this);
  }
}
