package org.vexor.node.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatusServerTest {
  @TempDir private Path temporary;

  private Path directory;

  @BeforeEach
  void makePrivate() throws Exception {
    directory = temporary.resolve("vexor");
    new StatusDirectory(directory).prepare();
  }

  @Test
  void answersEveryClient() throws Exception {
    var requests = new AtomicInteger();
    Path socket = directory.resolve("1.sock");
    try (var server =
        StatusServer.start(socket, () -> "{\"requests\":" + requests.incrementAndGet() + "}")) {
      for (int i = 1; i <= 3; i++) {
        assertEquals(i, StatusClient.query(server.socket()).path("requests").asInt());
      }
      assertEquals("rw-------", permissions(socket));
    }
    assertFalse(Files.exists(socket));
    assertThrows(StatusException.class, () -> StatusClient.query(socket));
  }

  /// A client that does not read is disconnected, and the next one is served.
  @Test
  void aStalledClientDoesNotBlockOthers() throws Exception {
    Path socket = directory.resolve("1.sock");
    String large = "{\"text\":\"" + "x".repeat(900_000) + "\"}";
    try (var server = StatusServer.start(socket, () -> large);
        var idle = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      assertTrue(idle.isConnected());
      assertEquals(900_000, StatusClient.query(server.socket()).path("text").asText().length());
    }
  }

  @Test
  void aFailingComponentFailsOneRequestOnly() throws Exception {
    Path socket = directory.resolve("1.sock");
    var requests = new AtomicInteger();
    try (var server =
        StatusServer.start(
            socket,
            () -> {
              if (requests.incrementAndGet() == 1) {
                throw new IllegalStateException("a component failed");
              }
              return "{}";
            })) {
      assertThrows(StatusException.class, () -> StatusClient.query(server.socket()));
      assertTrue(StatusClient.query(server.socket()).isObject());
    }
  }

  @Test
  void rejectsADirectoryThatOthersCanAccess() throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    StatusException refused =
        assertThrows(
            StatusException.class,
            () -> StatusServer.start(directory.resolve("1.sock"), () -> "{}"));
    assertTrue(String.valueOf(refused.getMessage()).contains("chmod 700"), refused::getMessage);
    assertThrows(StatusException.class, () -> new StatusDirectory(directory).prepare());
    Path link = Files.createSymbolicLink(temporary.resolve("link"), temporary);
    assertThrows(StatusException.class, () -> new StatusDirectory(link).prepare());
  }

  @Test
  void findsTheRunningNodeAndDeletesNothing() throws Exception {
    var sockets = new StatusDirectory(directory);
    String none = message(() -> StatusClient.find(sockets));
    assertTrue(none.contains("no node of this user is running"), none);
    Path dead = sockets.socket(999_999_999L); // above the kernel's largest PID
    createStaleSocket(dead);
    Path alive = sockets.socket(ProcessHandle.current().pid());
    try (var server = StatusServer.start(alive, () -> "{}")) {
      assertEquals(server.socket(), StatusClient.find(sockets));
      // A stale socket named after a running process (PID 1) that does not listen on it.
      createStaleSocket(sockets.socket(1));
      assertEquals(server.socket(), StatusClient.find(sockets));
    }
    Path named = directory.resolve("status.sock");
    try (var service = StatusServer.start(named, () -> "{}")) {
      assertEquals(service.socket(), StatusClient.find(sockets));
      try (var _ = StatusServer.start(alive, () -> "{}")) {
        String several = message(() -> StatusClient.find(sockets));
        assertTrue(several.contains("--socket") && several.contains(named.toString()), several);
      }
    }
    assertTrue(Files.exists(dead), "a client must not delete stale sockets");
    createStaleSocket(directory.resolve("status.sock"));
    sockets.clean();
    assertFalse(Files.exists(dead));
    assertTrue(
        Files.exists(directory.resolve("status.sock")),
        "a socket that is not named after a PID must be kept");
  }

  /// A stale socket remains when a node was killed. A new node with the same process ID must
  /// replace it.
  @Test
  void replacesAStaleSocket() throws Exception {
    Path socket = directory.resolve("1.sock");
    createStaleSocket(socket);
    try (var server = StatusServer.start(socket, () -> "{}")) {
      assertTrue(StatusClient.query(server.socket()).isObject());
    }
  }

  @Test
  void theDirectoryDependsOnTheUser() {
    Path root = Path.of("/");
    assertEquals(Path.of("/run/vexor"), StatusDirectory.locate(0, Map.of(), root));
    assertEquals(Path.of("/tmp/vexor-1000"), StatusDirectory.locate(1000, Map.of(), root));
    assertEquals(
        Path.of("/run/user/1000/vexor"),
        StatusDirectory.locate(1000, Map.of("XDG_RUNTIME_DIR", "/run/user/1000"), root));
  }

  @Test
  void aNodeStartedWithAnotherUserIsFoundByThatUserAndRoot(@TempDir Path root) throws Exception {
    Path switched = Files.createDirectories(root.resolve("tmp/vexor-1000"));
    Path session = Files.createDirectories(root.resolve("run/user/1001/vexor"));
    Files.createDirectories(root.resolve("tmp/vexor-failure"));
    assertEquals(
        List.of(switched),
        StatusDirectory.alternatives(1000, root).stream().map(StatusDirectory::path).toList());
    assertEquals(
        List.of(switched, session),
        StatusDirectory.alternatives(0, root).stream().map(StatusDirectory::path).toList());
  }

  private static void createStaleSocket(Path socket) throws Exception {
    var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    server.close();
    assertTrue(Files.exists(socket));
  }

  private static String message(org.junit.jupiter.api.function.Executable fails) {
    return String.valueOf(assertThrows(StatusException.class, fails).getMessage());
  }

  private static String permissions(Path file) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
