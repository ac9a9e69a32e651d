package org.vexor.node.status;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.vexor.base.Shutdown;
import org.vexor.base.host.FileDescriptors;
import org.vexor.base.net.UnixSocketFile;

/// Serves the status socket: writes the status document to each client of a Unix socket, and closes
/// the connection. Only this process's user and root are served. A single thread serves one client
/// at a time and spends at most a second writing to it, so that a slow client cannot tie up the
/// server.
public final class StatusServer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(StatusServer.class.getName());

  private static final long WRITE_TIMEOUT_NS = 1_000_000_000L;
  private static final long WRITE_RETRY_NS = 1_000_000L;

  private final Path socket;
  private final ServerSocketChannel serverChannel;

  /// Supplies the response for each client: the status of the process as JSON.
  private final Supplier<String> document;

  private final LongSupplier clockNs;
  private final Thread thread;

  private StatusServer(
      Path socket,
      ServerSocketChannel serverChannel,
      Supplier<String> document,
      LongSupplier clockNs) {
    this.socket = socket;
    this.serverChannel = serverChannel;
    this.document = document;
    this.clockNs = clockNs;
    thread = Thread.ofPlatform().daemon().name("vexor-status").unstarted(this::serve);
  }

  /// Starts a server on `PID.sock` in this user's [StatusDirectory].
  ///
  /// @param document supplies the response; called on the server's thread for each connection
  /// @throws StatusException if the directory is not private, or binding fails
  public static StatusServer start(Supplier<String> document) throws StatusException {
    StatusDirectory directory = StatusDirectory.ofThisUser();
    directory.createIfMissing();
    directory.removeStaleSockets();
    return start(directory.socket(ProcessHandle.current().pid()), document);
  }

  /// Starts a server on the path `socket`, replacing a stale socket at that path.
  ///
  /// @throws StatusException if the socket's directory is not private, the path is in use, or
  ///   binding fails
  public static StatusServer start(Path socket, Supplier<String> document) throws StatusException {
    try {
      file(socket).prepare();
      ServerSocketChannel serverChannel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      try {
        serverChannel.bind(UnixDomainSocketAddress.of(socket), /* backlog= */ 4);
        file(socket).restrict();
      } catch (IOException | RuntimeException e) {
        serverChannel.close();
        throw e;
      }
      var statusServer = new StatusServer(socket, serverChannel, document, System::nanoTime);
      statusServer.thread.start();
      return statusServer;
    } catch (IOException | RuntimeException e) {
      throw new StatusException(
          "cannot bind the status socket " + socket + ": " + e.getMessage(), e);
    }
  }

  /// Checks the directory of `socket`, as [#start(Path, Supplier)] does.
  ///
  /// @param checksOwner false if the server will run as another user
  /// @throws StatusException if the directory is missing or not private
  public static void requirePrivateDirectory(Path socket, boolean checksOwner)
      throws StatusException {
    try {
      file(socket).requirePrivateDirectory(checksOwner);
    } catch (IOException e) {
      throw new StatusException(String.valueOf(e.getMessage()), e);
    }
  }

  private static UnixSocketFile file(Path socket) {
    return new UnixSocketFile(socket, "--status-socket");
  }

  /// The path of the socket.
  public Path socket() {
    return socket;
  }

  private void serve() {
    while (serverChannel.isOpen()) {
      try {
        serve(serverChannel.accept());
      } catch (ClosedChannelException _) {
        return; // The server was closed.
      } catch (IOException e) {
        FileDescriptors.PROCESS.pauseAfterAcceptFailure(socket, e);
      }
    }
  }

  private void serve(SocketChannel client) {
    try (client) {
      if (isAuthorized(client)) {
        respond(client);
      }
    } catch (IOException | RuntimeException e) {
      // For example, the client disconnected, or generating the document failed.
      LOG.log(System.Logger.Level.WARNING, "a status request failed: " + e);
    }
  }

  /// Whether the peer is the socket's owner or root. This check is in addition to the directory's
  /// permissions, and passes if peer credentials are unavailable.
  private boolean isAuthorized(SocketChannel client) throws IOException {
    if (!client.supportedOptions().contains(ExtendedSocketOptions.SO_PEERCRED)) {
      return true;
    }
    var peer = client.getOption(ExtendedSocketOptions.SO_PEERCRED);
    return peer.user().equals(Files.getOwner(socket)) || peer.user().getName().equals("root");
  }

  private void respond(SocketChannel client) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap((document.get() + "\n").getBytes(StandardCharsets.UTF_8));
    client.configureBlocking(false);
    long deadlineNs = clockNs.getAsLong() + WRITE_TIMEOUT_NS;
    // A selector would need file descriptors, and the status must show when none is free.
    while (bytes.hasRemaining() && deadlineNs - clockNs.getAsLong() > 0) {
      if (client.write(bytes) == 0) {
        LockSupport.parkNanos(WRITE_RETRY_NS);
      }
    }
  }

  /// Stops the server and removes the socket.
  @Override
  public void close() {
    try {
      serverChannel.close();
      file(socket).delete();
      Shutdown.join(thread);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot close the status socket " + socket + ": " + e);
    }
  }
}
