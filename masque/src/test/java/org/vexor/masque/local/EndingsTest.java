package org.vexor.masque.local;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.testkit.net.RequiresRoot;

/// Checks that every [Ending] looks the same through a tunnel as on a direct connection.
@EnabledOnOs(OS.LINUX)
final class EndingsTest {
  private static final int TIMEOUT_MS = 60_000;

  private final ServerSocket target = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final String authority = "127.0.0.1:" + target.getLocalPort();

  EndingsTest() throws IOException {
    target.setSoTimeout(TIMEOUT_MS);
  }

  @AfterEach
  void close() throws IOException {
    target.close();
  }

  @ParameterizedTest
  @CsvSource({
    "HTTP_3, false",
    "HTTP_2, false",
    "HTTP_1_1, false",
    "HTTP_3, true",
    "HTTP_2, true",
    "HTTP_1_1, true"
  })
  void aTunnelEndsLikeADirectConnection(HttpVersion version, boolean isChained) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ListenerLab lab = lab(version, isChained)) {
      SocksServer socks = TransferTest.front(lab);
      int transparentPort = startTransparent(lab);
      Map<String, Callable<Socket>> fronts =
          Map.of(
              "direct", () -> open(target.getLocalPort()),
              "SOCKS", () -> TransferTest.connect(socks, target),
              "CONNECT", () -> connectByHttp(socks),
              "transparent", () -> open(transparentPort));
      List<Executable> checks = new ArrayList<>();
      for (Ending ending : Ending.values()) {
        for (var front : fronts.entrySet()) {
          for (String side : List.of("application", "target")) {
            List<Socket> pair = accept(front.getValue().call());
            Future<String> seen =
                threads.submit(
                    () -> run(ending, side.equals("target") ? pair.reversed() : pair, threads));
            checks.add(
                () ->
                    assertEquals(
                        ending.expected,
                        seen.get(),
                        ending + " by the " + side + ", " + front.getKey()));
          }
        }
      }
      assertAll(checks);
    }
  }

  @ParameterizedTest
  @EnumSource
  void stoppingTheFrontOrTheProxyResetsBothEnds(HttpVersion version) throws Exception {
    try (ListenerLab lab = lab(version, false)) {
      for (boolean stopsProxy : List.of(false, true)) {
        SocksServer front = TransferTest.front(lab);
        List<Socket> pair = accept(TransferTest.connect(front, target));
        (stopsProxy ? lab.proxy : front).close();
        for (Socket end : pair) {
          try (end) {
            assertEquals("0 bytes, reset", Ending.read(end), "stops the proxy: " + stopsProxy);
          }
        }
      }
    }
  }

  @Test
  @RequiresRoot
  void theTransparentFrontResetsAConnectionThatItDoesNotRelay() throws Exception {
    try (ListenerLab lab = lab(HttpVersion.HTTP_2, false);
        var front =
            TransparentProxy.start(
                lab.tcpLoops,
                lab.client,
                ListenerLimits.DEFAULT,
                TunnelObserver.NONE,
                to -> UdpTarget.of(to.getAddress(), to.getPort()))) {
      // The reset can arrive before `connect` returns.
      assertThrows(
          SocketException.class,
          () -> {
            try (Socket application = open(front.tcp().getFirst().port())) {
              int _ = application.getInputStream().read();
            }
          });
    }
  }

  /// By default, Netty closes a connection on which a server has reset 200 streams.
  @Test
  void manyResetsLeaveOtherTunnelsOpen() throws Exception {
    try (ListenerLab lab = lab(HttpVersion.HTTP_2, false)) {
      SocksServer front = TransferTest.front(lab);
      List<Socket> other = accept(TransferTest.connect(front, target));
      List<Socket> applications = new ArrayList<>();
      for (int i = 0; i < 210; i++) {
        List<Socket> pair = accept(TransferTest.connect(front, target));
        applications.add(pair.getFirst());
        pair.getLast().setSoLinger(true, 0);
        pair.getLast().close();
      }
      for (Socket application : applications) {
        try (application) {
          assertEquals("0 bytes, reset", Ending.read(application));
        }
      }
      other.getLast().close();
      try (Socket application = other.getFirst()) {
        assertEquals("0 bytes, FIN", Ending.read(application));
      }
    }
  }

  private static ListenerLab lab(HttpVersion version, boolean isChained) throws IOException {
    return isChained
        ? UpstreamTest.lab(version)
        : new ListenerLab(options -> options.withVersions(version));
  }

  private static String run(Ending ending, List<Socket> pair, ExecutorService threads)
      throws Exception {
    Future<String> seen =
        threads.submit(
            () -> {
              try (Socket observer = pair.getLast()) {
                return ending.observe(observer);
              }
            });
    try (Socket actor = pair.getFirst()) {
      ending.perform(actor);
    }
    return seen.get();
  }

  /// Returns the application's and the target's socket, once the connection carries data.
  private List<Socket> accept(Socket application) throws IOException {
    Socket accepted = target.accept();
    accepted.setSoTimeout(TIMEOUT_MS);
    accepted.setTcpNoDelay(true);
    application.setTcpNoDelay(true);
    Ending.send(accepted, 1);
    assertEquals(0, application.getInputStream().read());
    return List.of(application, accepted);
  }

  private static Socket open(int port) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(TIMEOUT_MS);
    return socket;
  }

  private Socket connectByHttp(SocksServer front) throws IOException {
    Socket socket = open(front.address().getPort());
    String request = "CONNECT %s HTTP/1.1\r\nHost: %1$s\r\n\r\n".formatted(authority);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    var response = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    assertTrue(
        response.lines().takeWhile(line -> !line.isEmpty()).toList().getFirst().contains(" 200"));
    return socket;
  }

  /// Serves connections as the transparent front does, without the interception that needs root.
  private int startTransparent(ListenerLab lab) {
    EventLoopGroup loop = lab.tcpLoops;
    var acceptor =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel channel) {
            var handler =
                new TransparentConnection(
                    channel, UdpTarget.of(authority), new ListenerCounters(), TunnelObserver.NONE);
            lab.client.connectTcp(authority, handler);
          }
        };
    Channel server =
        new ServerBootstrap()
            .group(loop)
            .channel(EpollServerSocketChannel.class)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(acceptor)
            .bind(MasqueLab.anyPort())
            .syncUninterruptibly()
            .channel();
    return ((InetSocketAddress) server.localAddress()).getPort();
  }
}
