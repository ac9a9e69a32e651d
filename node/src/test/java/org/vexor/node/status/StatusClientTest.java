package org.vexor.node.status;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatusClientTest {
  @Test
  void connectTimesOutIfTheBacklogIsFull(@TempDir Path directory) throws Exception {
    Path socket = directory.resolve("1.sock");
    var address = UnixDomainSocketAddress.of(socket);
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(address, 1);
      // Linux queues one connection more than the backlog.
      try (var _ = SocketChannel.open(address);
          var _ = SocketChannel.open(address)) {
        StatusException error =
            assertThrows(
                StatusException.class, () -> StatusClient.query(socket, Duration.ofMillis(50)));
        assertTrue(
            String.valueOf(error.getMessage()).startsWith("connecting to " + socket + " timed out"),
            error::getMessage);
      }
    }
  }

  /// The client accepts a response of at most 1 MiB.
  @Test
  void reportsAnOversizedResponse(@TempDir Path directory) throws Exception {
    Path socket = directory.resolve("1.sock");
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      var response =
          new FutureTask<>(
              () -> {
                try (SocketChannel client = server.accept()) {
                  return client.write(ByteBuffer.allocate((1 << 20) + 1));
                }
              });
      Thread.ofPlatform().daemon().start(response);
      StatusException error = assertThrows(StatusException.class, () -> StatusClient.query(socket));
      assertTrue(
          String.valueOf(error.getMessage()).contains("exceeds the limit of 1048576 bytes"),
          error::getMessage);
      response.get();
    }
  }
}
