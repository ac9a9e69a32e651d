package org.vexor.masque.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.vexor.base.host.FileDescriptors;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.tls.TcpTlsContext;

/// Tests how [TcpDialer] behaves when either side closes.
final class TcpDialerTest {
  /// Closing the client must cancel a handshake that is in progress, which would otherwise log
  /// errors when the event loops shut down.
  @Test
  void closeCancelsPendingHandshakes() throws IOException {
    try (var proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory())) {
      var template = UriTemplate.ofProxy("https://127.0.0.1:" + proxy.getLocalPort());
      var client =
          MasqueClient.start(
              ClientOptions.of(template, MasqueLab.clientTls()),
              Optional.empty(),
              Optional.of(TcpTransport.nio(loops)));
      try (Socket accepted = proxy.accept()) {
        assertTrue(accepted.getInputStream().read() >= 0, "the client must start a TLS handshake");
        client.close();
        // This read timeout is shorter than the handshake timeout, so the EOF can only be caused by
        // closing the client.
        accepted.setSoTimeout(5_000);
        while (accepted.getInputStream().read() >= 0) {}
      }
    }
  }

  @Test
  void aCloseBeforeSettingsIsAHandshakeFailure() throws Exception {
    var tls = TcpTlsContext.server(MasqueLab.serverTls().withApplicationProtocols(List.of("h2")));
    var closeAfterHandshake =
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            SslHandler handler = tls.accept(channel.alloc());
            channel.pipeline().addLast(handler);
            handler
                .handshakeFuture()
                .addListener(
                    _ -> {
                      var _ = channel.close();
                    });
          }
        };
    try (var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory())) {
      Channel server =
          new ServerBootstrap()
              .group(loops)
              .channel(NioServerSocketChannel.class)
              .childHandler(closeAfterHandshake)
              .bind("127.0.0.1", 0)
              .sync()
              .channel();
      try (var dialer =
          new TcpDialer(
              new Destination("127.0.0.1", ((InetSocketAddress) server.localAddress()).getPort()),
              TcpTransport.nio(loops),
              MasqueLab.clientTls(),
              List.of(HttpVersion.HTTP_2),
              Duration.ofSeconds(20))) {
        var failure =
            assertThrows(ExecutionException.class, () -> dialer.dial().toCompletableFuture().get());
        assertEquals(
            "the connection closed before the proxy sent SETTINGS", DialException.reason(failure));
        assertEquals(Optional.of(DialException.Stage.HANDSHAKE), DialException.stage(failure));
      } finally {
        server.close().sync();
      }
    }
  }

  @Test
  void closesAfterASocketCouldNotBeOpened() throws Exception {
    try (var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory())) {
      var transport =
          new TcpTransport(
              loops,
              () -> {
                throw new ChannelException(new SocketException("Too many open files"));
              });
      long failures = FileDescriptors.PROCESS.failures();
      try (var dialer =
          new TcpDialer(
              new Destination("127.0.0.1", 9),
              transport,
              MasqueLab.clientTls(),
              List.of(HttpVersion.HTTP_2),
              Duration.ofSeconds(5))) {
        assertThrows(ExecutionException.class, () -> dialer.dial().toCompletableFuture().get());
      }
      assertTrue(FileDescriptors.PROCESS.failures() > failures);
    }
  }
}
