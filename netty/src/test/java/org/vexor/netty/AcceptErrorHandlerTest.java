package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.base.host.FileDescriptors;
import org.vexor.packet.Endpoint;

final class AcceptErrorHandlerTest {
  private static final Pattern NETTY_SERVER_CHANNEL =
      Pattern.compile("import io\\.netty\\..*ServerSocketChannel;");

  private final FileDescriptors descriptors = new FileDescriptors(() -> 0, _ -> {});
  private final EmbeddedChannel listener =
      new EmbeddedChannel(new AcceptErrorHandler(descriptors)) {
        @Override
        protected SocketAddress localAddress0() {
          return Endpoint.loopback(443).toSocketAddress();
        }
      };

  @Test
  void aFailedAcceptIsRecordedAndPausesTheListener() {
    listener.freezeTime();
    listener.pipeline().fireExceptionCaught(new IOException("Too many open files"));
    listener.checkException();
    assertEquals(
        Optional.of("cannot accept connections on 127.0.0.1:443: Too many open files"),
        descriptors.recentFailure());
    assertFalse(listener.config().isAutoRead());
    listener.advanceTimeBy(FileDescriptors.ACCEPT_PAUSE.toNanos(), TimeUnit.NANOSECONDS);
    listener.runPendingTasks();
    assertTrue(listener.config().isAutoRead());
  }

  @Test
  void everyNettyListenerOfTheProductHasTheHandler() throws IOException {
    var listeners = new TreeMap<Path, Boolean>();
    for (String module : List.of("masque", "serve", "gateway", "node")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String source = Files.readString(file);
          if (NETTY_SERVER_CHANNEL.matcher(source).find()) {
            listeners.put(file, source.contains("new AcceptErrorHandler()"));
          }
        }
      }
    }
    assertEquals(Set.of(true), Set.copyOf(listeners.values()), listeners::toString);
  }

  @Test
  void otherExceptionsArePassedOn() {
    listener.pipeline().fireExceptionCaught(new IllegalStateException());
    assertThrows(IllegalStateException.class, listener::checkException);
    assertEquals(0, descriptors.failures());
  }
}
