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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.status.Components;

final class StatusServerTest {
  @TempDir private Path tempDirectory;

  /// The directory for the sockets. It has mode 0700, as the server requires.
  private Path directory;

  @BeforeEach
  void createPrivateDirectory() throws Exception {
    directory = tempDirectory.resolve("vexor");
    new StatusDirectory(directory).createIfMissing();
  }

  @Test
  void respondsToEveryClient() throws Exception {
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
    String largeDocument = "{\"text\":\"" + "x".repeat(900_000) + "\"}";
    try (var server = StatusServer.start(socket, () -> largeDocument);
        var stalledClient = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      assertTrue(stalledClient.isConnected());
      assertEquals(900_000, StatusClient.query(server.socket()).path("text").asText().length());
    }
  }

  @Test
  void aFailingDocumentFailsOneRequestOnly() throws Exception {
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
  void rejectsADirectoryThatOthersCanAccessOrThatIsASymbolicLink() throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    StatusException error =
        assertThrows(
            StatusException.class,
            () -> StatusServer.start(directory.resolve("1.sock"), () -> "{}"));
    assertTrue(String.valueOf(error.getMessage()).contains("have mode 0700"), error::getMessage);
    assertThrows(StatusException.class, () -> new StatusDirectory(directory).createIfMissing());
    Path link = Files.createSymbolicLink(tempDirectory.resolve("link"), tempDirectory);
    assertThrows(StatusException.class, () -> new StatusDirectory(link).createIfMissing());
  }

  @Test
  void findIgnoresStaleSocketsAndCleanupRemovesThoseOfExitedProcesses() throws Exception {
    var statusDirectory = new StatusDirectory(directory);
    String noNodeMessage = exceptionMessage(() -> StatusClient.find(statusDirectory, List.of()));
    assertTrue(
        noNodeMessage.contains("no node, proxy or tunnel of this user is running"), noNodeMessage);
    Path deadProcessSocket =
        statusDirectory.socket(999_999_999L); // Above the kernel's largest PID.
    createStaleSocket(deadProcessSocket);
    Path liveSocket = statusDirectory.socket(ProcessHandle.current().pid());
    try (var server = StatusServer.start(liveSocket, () -> "{}")) {
      assertEquals(server.socket(), StatusClient.find(statusDirectory, List.of()));
      // A stale socket named after a running process (PID 1) that does not listen on it.
      createStaleSocket(statusDirectory.socket(1));
      assertEquals(server.socket(), StatusClient.find(statusDirectory, List.of()));
    }
    Path customSocket = directory.resolve("status.sock");
    try (var customServer = StatusServer.start(customSocket, () -> "{}")) {
      assertEquals(customServer.socket(), StatusClient.find(statusDirectory, List.of()));
      try (var _ = StatusServer.start(liveSocket, () -> "{}")) {
        String severalNodesMessage =
            exceptionMessage(() -> StatusClient.find(statusDirectory, List.of()));
        assertTrue(
            severalNodesMessage.contains("--socket")
                && severalNodesMessage.contains(customSocket.toString()),
            severalNodesMessage);
      }
    }
    assertTrue(Files.exists(deadProcessSocket), "a client must not delete stale sockets");
    createStaleSocket(directory.resolve("status.sock"));
    statusDirectory.removeStaleSockets();
    assertFalse(Files.exists(deadProcessSocket));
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
  void doesNotReplaceASocketInUse() throws Exception {
    Path socket = directory.resolve("1.sock");
    try (var server = StatusServer.start(socket, () -> "{\"node\":1}")) {
      String message = exceptionMessage(() -> StatusServer.start(socket, () -> "{}"));
      assertTrue(message.contains("is in use by another process"), message);
      assertEquals(1, StatusClient.query(server.socket()).path("node").asInt());
    }
  }

  @Test
  void doesNotReplaceARegularFile() throws Exception {
    Path file = Files.writeString(directory.resolve("identity.json"), "[1]");
    String message = exceptionMessage(() -> StatusServer.start(file, () -> "{}"));
    assertTrue(message.contains("is not a socket"), message);
    assertEquals("[1]", Files.readString(file));
  }

  /// The first argument of `locate` is the user ID, and the second is the environment.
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
  void severalProcessesAreListedWithTheirRoles() throws Exception {
    var node = new ProcessRole("run", Map.of("--config", "/etc/a.toml", "--cluster", "testnet"));
    var proxy = new ProcessRole("proxy", Map.of("--config", "/etc/b.toml"));
    var directories = List.of(new StatusDirectory(directory));
    long pid = ProcessHandle.current().pid();
    try (var _ = serve("a.sock", node);
        var _ = serve("b.sock", proxy)) {
      assertEquals(
          List.of(
              "several processes are running; choose one with --socket:",
              "  %s/a.sock  node, process %d, --cluster testnet --config /etc/a.toml"
                  .formatted(directory, pid),
              "  %s/b.sock  proxy, process %d, --config /etc/b.toml".formatted(directory, pid)),
          exceptionMessage(() -> StatusClient.find(directories.getFirst(), List.of()))
              .lines()
              .toList());
      assertEquals(
          OptionalLong.of(pid), StatusClient.findNode(Path.of("/etc/a.toml"), directories));
      assertEquals(
          OptionalLong.empty(), StatusClient.findNode(Path.of("/etc/b.toml"), directories));
    }
  }

  private StatusServer serve(String name, ProcessRole role) throws StatusException {
    return StatusServer.start(
        directory.resolve(name), new StatusDocument("1", role, new Components(), Optional.empty()));
  }

  @Test
  void theSocketsOfTheServicesAreSearched(@TempDir Path root) throws Exception {
    Path proxyDirectory = Files.createDirectories(root.resolve("run/vexor-proxy"));
    assertEquals(
        List.of(proxyDirectory),
        StatusDirectory.alternatives(1000, root).stream().map(StatusDirectory::path).toList());
  }

  @Test
  void aUserSearchesOnlyItsOwnDirectoriesAndRootSearchesAll(@TempDir Path root) throws Exception {
    Path tmpDirectory = Files.createDirectories(root.resolve("tmp/vexor-1000"));
    Path runtimeDirectory = Files.createDirectories(root.resolve("run/user/1001/vexor"));
    Files.createDirectories(root.resolve("tmp/vexor-failure"));
    assertEquals(
        List.of(tmpDirectory),
        StatusDirectory.alternatives(1000, root).stream().map(StatusDirectory::path).toList());
    assertEquals(
        List.of(tmpDirectory, runtimeDirectory),
        StatusDirectory.alternatives(0, root).stream().map(StatusDirectory::path).toList());
  }

  private static void createStaleSocket(Path socket) throws Exception {
    var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    server.close();
    assertTrue(Files.exists(socket));
  }

  private static String exceptionMessage(org.junit.jupiter.api.function.Executable action) {
    return String.valueOf(assertThrows(StatusException.class, action).getMessage());
  }

  private static String permissions(Path file) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
