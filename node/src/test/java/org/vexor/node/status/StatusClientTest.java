package org.vexor.node.status;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatusClientTest {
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
