package org.vexor.node.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.vexor.linux.LibcMessages;

/// Finds and queries the status socket of a running Vexor process. That is a Unix socket which
/// responds to each connection with a JSON status document.
public final class StatusClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final long READ_TIMEOUT_NS = 5_000_000_000L;

  /// The maximum size of a response. A typical status document is a few kilobytes.
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  private StatusClient() {}

  /// Returns the status socket of this user's only running process. If root has none of its own,
  /// the processes of all users are considered.
  ///
  /// @throws StatusException if no process is found, or more than one; the message then has a line
  ///   for each
  public static Path find() throws StatusException {
    StatusDirectory userDirectory = StatusDirectory.ofThisUser();
    return find(userDirectory, StatusDirectory.alternatives());
  }

  /// Returns the socket of the only running process in `directory`, or else in `alternatives`.
  /// Sockets are named `PID.sock` by default, and every socket is a candidate unless it is named
  /// after a process that has exited. A single candidate in `directory` is returned without being
  /// queried.
  ///
  /// @param alternatives searched only if `directory` has no candidate
  static Path find(StatusDirectory directory, List<StatusDirectory> alternatives)
      throws StatusException {
    List<Path> candidates = new ArrayList<>(directory.candidateSockets());
    if (candidates.isEmpty()) {
      for (StatusDirectory other : alternatives) {
        other.candidateSockets().stream().filter(StatusClient::responds).forEach(candidates::add);
      }
    }
    if (candidates.size() > 1) {
      // Some of the sockets may be stale, which only a query reveals.
      candidates = candidates.stream().filter(StatusClient::responds).toList();
    }
    if (candidates.isEmpty()) {
      throw new StatusException(
          "no node, proxy or tunnel of this user is running (no live socket in "
              + directory.path()
              + "); use sudo for a service, or name the socket with --socket");
    }
    if (candidates.size() > 1) {
      throw new StatusException(
          candidates.stream()
              .map(socket -> "\n  " + socket + "  " + describe(socket))
              .collect(
                  Collectors.joining(
                      "", "several processes are running; choose one with --socket:", "")));
    }
    return candidates.getFirst();
  }

  /// Returns the process ID of a running node that was started with the configuration file `file`.
  /// Sees only the nodes that [#find()] would consider.
  public static OptionalLong findNode(Path file) {
    var directories = new ArrayList<>(StatusDirectory.alternatives());
    directories.addFirst(StatusDirectory.ofThisUser());
    return findNode(file, directories);
  }

  static OptionalLong findNode(Path file, List<StatusDirectory> directories) {
    String name = file.toAbsolutePath().normalize().toString();
    for (StatusDirectory directory : directories) {
      try {
        for (Path socket : directory.candidateSockets()) {
          JsonNode status = queryOrMissing(socket);
          ProcessRole role = ProcessRole.of(status);
          if (role.isNode() && name.equals(role.options().get("--config"))) {
            return OptionalLong.of(status.path("pid").asLong());
          }
        }
      } catch (StatusException _) {
        // The nodes of an unreadable directory cannot be queried either.
      }
    }
    return OptionalLong.empty();
  }

  private static String describe(Path socket) {
    JsonNode status = queryOrMissing(socket);
    return ProcessRole.of(status).describe(status.path("pid").asLong());
  }

  /// Whether a query of `socket` returns a JSON document.
  private static boolean responds(Path socket) {
    return !queryOrMissing(socket).isMissingNode();
  }

  private static JsonNode queryOrMissing(Path socket) {
    try {
      return query(socket);
    } catch (StatusException _) {
      return MissingNode.getInstance();
    }
  }

  /// Fetches the status document.
  ///
  /// @throws StatusException if the response is empty, malformed or too large, or if connecting or
  ///   reading fails or takes more than five seconds
  public static JsonNode query(Path socket) throws StatusException {
    return query(socket, CONNECT_TIMEOUT);
  }

  static JsonNode query(Path socket, Duration connectTimeout) throws StatusException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      connect(channel, socket, connectTimeout);
      byte[] response = readResponse(channel, socket);
      return new ObjectMapper().readTree(new String(response, StandardCharsets.UTF_8));
    } catch (JsonProcessingException e) {
      throw new StatusException("invalid status response from " + socket + "; check --socket", e);
    } catch (IOException | IllegalArgumentException e) {
      throw new StatusException(
          "cannot connect to the status socket "
              + socket
              + ": "
              + e.getMessage()
              + (LibcMessages.isCausedBy(e, "Permission denied")
                  ? "; run this command as root or as the user of the process"
                  : "; is the process running?"),
          e);
    }
  }

  /// Connects with a timeout, which the JDK does not offer for Unix sockets. While the listener's
  /// backlog is full, a blocking connect waits and a non-blocking one fails, so the blocking call
  /// runs on another thread. That thread ends when the caller closes `channel`.
  private static void connect(SocketChannel channel, Path socket, Duration timeout)
      throws IOException, StatusException {
    var address = UnixDomainSocketAddress.of(socket);
    var attempt = new FutureTask<>(() -> channel.connect(address));
    Thread.ofPlatform().name("vexor-status-connect").daemon().start(attempt);
    try {
      attempt.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new StatusException(
          "connecting to " + socket + " timed out; the process may be suspended or overloaded", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StatusException("interrupted while connecting to " + socket, e);
    }
  }

  private static byte[] readResponse(SocketChannel channel, Path socket)
      throws IOException, StatusException {
    ByteBuffer buffer = ByteBuffer.allocate(MAX_RESPONSE_BYTES + 1);
    long deadlineNs = System.nanoTime() + READ_TIMEOUT_NS;
    channel.configureBlocking(false);
    try (Selector selector = Selector.open()) {
      channel.register(selector, SelectionKey.OP_READ);
      while (channel.read(buffer) >= 0) {
        if (!buffer.hasRemaining()) {
          throw new StatusException(
              "the status response from %s exceeds the limit of %d bytes; check --socket"
                  .formatted(socket, MAX_RESPONSE_BYTES));
        }
        long remainingNs = deadlineNs - System.nanoTime();
        if (remainingNs <= 0) {
          throw new StatusException(
              "the status request to " + socket + " timed out; the process may be overloaded");
        }
        selector.select(Math.max(1, remainingNs / 1_000_000));
        selector.selectedKeys().clear();
      }
    }
    if (buffer.position() == 0) {
      throw new StatusException(
          "the process at "
              + socket
              + " closed the connection without a response; run this command as its user,"
              + " or check its log");
    }
    return Arrays.copyOf(buffer.array(), buffer.position());
  }
}
