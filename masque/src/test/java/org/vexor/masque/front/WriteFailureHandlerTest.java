package org.vexor.masque.front;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.MasqueLab;

final class WriteFailureHandlerTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedWriteKeepsTheInputOnlyAfterACleanClose(boolean isClean) throws Exception {
    try (var lab = new MasqueLab();
        var server = ServerSocketChannel.open().bind(MasqueLab.anyPort())) {
      NioSocketChannel channel;
      try (var application = new Socket()) {
        application.connect(server.getLocalAddress());
        application.setSoLinger(!isClean, 0);
        application.getOutputStream().write(new byte[1000]);
        channel = new NioSocketChannel(server.accept());
      }
      channel.config().setAutoRead(false);
      channel.pipeline().addLast(new WriteFailureHandler());
      lab.loops().register(channel).sync();

      MasqueLab.await(
          "a write to fail",
          () -> {
            ChannelFuture write = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
            return !write.awaitUninterruptibly().isSuccess();
          });

      assertEquals(isClean, channel.eventLoop().submit(channel::isOpen).get());
      channel.close().sync();
    }
  }
}
