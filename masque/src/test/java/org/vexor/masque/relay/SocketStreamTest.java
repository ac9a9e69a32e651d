package org.vexor.masque.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.StreamListener;

final class SocketStreamTest {
  /// The failed write consumes the socket's error, so the next read reports a FIN in both cases.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedWriteLosesNeitherTheInputNorItsEnding(boolean isClean) throws Exception {
    try (var lab = new MasqueLab();
        var server = ServerSocketChannel.open().bind(MasqueLab.anyPort())) {
      NioSocketChannel channel;
      try (var peer = new Socket()) {
        peer.connect(server.getLocalAddress());
        peer.setSoLinger(!isClean, 0);
        peer.getOutputStream().write(new byte[1000]);
        channel = new NioSocketChannel(server.accept());
      }
      channel.config().setAutoRead(false).setAllowHalfClosure(true).setAutoClose(false);
      lab.loops().register(channel).sync();
      var stream = new SocketStream(channel, channel.eventLoop());
      var events = new Events();
      stream.setListener(events);

      MasqueLab.await(
          "a write to fail",
          () -> {
            stream.write(Unpooled.wrappedBuffer(new byte[1]));
            stream.flush();
            return channel.isOutputShutdown();
          });
      stream.begin();

      assertEquals(isClean ? "1000 FIN" : "1000", MasqueLab.await(events.atClose));
    }
  }

  private static final class Events implements StreamListener {
    private final CompletableFuture<String> atClose = new CompletableFuture<>();
    private final StringJoiner seen = new StringJoiner(" ");

    @Override
    public void data(ByteBuf bytes) {
      seen.add(Integer.toString(bytes.readableBytes()));
    }

    @Override
    public void finished() {
      seen.add("FIN");
    }

    @Override
    public void aborted(long code) {}

    @Override
    public void closed() {
      atClose.complete(seen.toString());
    }
  }
}
