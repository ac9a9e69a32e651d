package org.vexor.solana.http;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.base.ExponentialBackoff;
import org.vexor.base.net.Connector;

/// A WebSocket client for text messages that keeps one connection to one of several servers.
///
/// When a connection fails or a ping gets no response (RFC 6455 §5.5.2), the client connects at
/// once to the most preferred server that has not failed in this round. When all have failed, it
/// starts a new round after an exponential backoff. It leaves a connection that works only if its
/// server is withdrawn from the list.
///
/// Thread-safe and non-blocking. The owner calls [#doWork] regularly, which supplies the time.
public final class ReconnectingWebSocket implements AutoCloseable {
  public static final String AUTHENTICATION_FAILED = "authentication failed (HTTP 401)";

  /// A connection that has worked for this long resets the backoff and the round. Otherwise a
  /// server that accepts connections and then drops them would be retried at the highest rate.
  private static final long STABLE_NS = Duration.ofSeconds(30).toNanos();

  /// The deadlines and limits of a client.
  ///
  /// @param connectTimeout for the TCP, TLS and WebSocket handshakes
  /// @param pongTimeout the connection fails if nothing arrives for this long after a ping
  /// @param maxMessageBytes a longer message goes to [Listener#onOversizedMessage]
  /// @param maxQueuedChars the capacity of the send queue
  public record Options(
      Duration connectTimeout,
      Duration pingInterval,
      Duration pongTimeout,
      Duration minBackoff,
      Duration maxBackoff,
      int maxMessageBytes,
      int maxQueuedChars) {}

  /// Whether a client is up.
  ///
  /// @param server the name of the server in use, or of the one that failed last; empty if there
  ///   has been none
  /// @param failure why the client is down, without secrets; empty from the first message or pong
  ///   of a connection until it fails
  public record Status(String server, Optional<String> failure) {}

  /// Receives the events of a client, one at a time. The methods must not block. They run under the
  /// client's lock, which only [#doWork] and [#close] acquire.
  public interface Listener {
    /// A connection is open. The server knows nothing of earlier connections.
    default void onOpen() {}

    /// A message has arrived on the open connection. Runs on the event loop.
    void onMessage(String text);

    /// A message has been discarded because of its length. Unless this method returns true, the
    /// connection fails.
    ///
    /// @param excerpt the start and the end of the message, separated by `...`
    default boolean onOversizedMessage(String excerpt) {
      return false;
    }

    /// A connection or an attempt has failed, and its queued messages are discarded.
    ///
    /// @param reason without secrets
    /// @param isFailingOver whether another server is tried at once
    default void onClose(String reason, boolean isFailingOver) {}

    /// The client is up, or a server has failed for a new reason. Meant for logging: the repeated
    /// failures of one outage are reported once.
    default void onStatusChange(Status status) {}
  }

  private final WebSocketTransport transport;
  private final Supplier<List<WebSocketServer>> servers;
  private final Options options;
  private final Listener listener;
  private final Set<URI> failedInRound = new HashSet<>();
  private final Map<String, String> reportedFailures = new HashMap<>();
  private volatile Status status = new Status("", Optional.of("not connected yet"));
  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  /// The connection between [Listener#onOpen] and [Listener#onClose].
  private volatile @Nullable WebSocketConnection open;

  /// The open connection, or the attempt in progress.
  private @Nullable WebSocketConnection current;

  private int failedRounds;
  private boolean isBackingOff;
  private long nextAttemptNs;
  private long attemptStartNs;
  private long lastPingNs;
  private long lastReceivedNs;
  private volatile long silenceNs;
  private boolean isAwaitingPong;
  private boolean isClosed;

  /// Creates a client, which connects in the first [#doWork].
  ///
  /// @param servers supplies the servers in order of preference, for each attempt; must not block
  public ReconnectingWebSocket(
      Connector connector,
      Supplier<List<WebSocketServer>> servers,
      Options options,
      Listener listener) {
    this(new HttpClient(connector, options.connectTimeout()), servers, options, listener);
  }

  /// @param transport closed with this client
  public ReconnectingWebSocket(
      WebSocketTransport transport,
      Supplier<List<WebSocketServer>> servers,
      Options options,
      Listener listener) {
    this.transport = transport;
    this.servers = servers;
    this.options = options;
    this.listener = listener;
  }

  /// Connects, pings and checks the deadlines.
  ///
  /// @param nowNs a monotonic time
  /// @return the number of state changes
  public synchronized int doWork(long nowNs) {
    if (isClosed) {
      return 0;
    }
    WebSocketConnection connection = current;
    if (connection == null) {
      return isBackingOff && nowNs - nextAttemptNs < 0 ? 0 : connect(nowNs);
    }
    Optional<String> failure = connection.failure();
    if (failure.isPresent()) {
      onFailure(connection, failure.get(), nowNs);
      return 1;
    }
    return open == null ? awaitHandshake(connection, nowNs) : keepAlive(connection, nowNs);
  }

  private Optional<WebSocketServer> nextServer() {
    return servers.get().stream().filter(next -> !failedInRound.contains(next.url())).findFirst();
  }

  private int connect(long nowNs) {
    Optional<WebSocketServer> server = nextServer();
    if (server.isEmpty()) {
      endRound(nowNs);
      report("", "no WebSocket URL is known", false);
      return 1;
    }
    var connection = new WebSocketConnection(server.get(), options, this::deliver);
    current = connection;
    isBackingOff = false;
    attemptStartNs = nowNs;
    connection.connect(transport);
    return 1;
  }

  private int awaitHandshake(WebSocketConnection connection, long nowNs) {
    if (!connection.isEstablished()) {
      // The transport's own timeout does not cover the precondition and the choice of a route.
      if (nowNs - attemptStartNs >= 2 * options.connectTimeout().toNanos()) {
        connection.fail("Connect timed out");
      }
      return 0;
    }
    lastReceivedNs = nowNs;
    silenceNs = 0;
    open = connection;
    ping(connection, nowNs);
    listener.onOpen();
    connection.startReading();
    return 1;
  }

  private void ping(WebSocketConnection connection, long nowNs) {
    lastPingNs = nowNs;
    isAwaitingPong = true;
    connection.ping();
  }

  private int keepAlive(WebSocketConnection connection, long nowNs) {
    boolean hasReceived = connection.pollReceived();
    lastReceivedNs = hasReceived ? nowNs : lastReceivedNs;
    silenceNs = nowNs - lastReceivedNs;
    if (hasReceived) {
      isAwaitingPong = false;
      if (nowNs - attemptStartNs >= STABLE_NS) {
        failedRounds = 0;
        failedInRound.clear();
      }
      // The message that was received may have made the listener disconnect.
      if (status.failure().isPresent() && connection.failure().isEmpty()) {
        connections.incrementAndGet();
        reportedFailures.clear();
        status = new Status(connection.server().name(), Optional.empty());
        listener.onStatusChange(status);
        return 1;
      }
    }
    long sincePingNs = nowNs - lastPingNs;
    if (isAwaitingPong && sincePingNs >= options.pongTimeout().toNanos()) {
      connection.fail("no response to a ping for " + options.pongTimeout().toSeconds() + " s");
    } else if (!isAwaitingPong && sincePingNs >= options.pingInterval().toNanos()) {
      ping(connection, nowNs);
      if (servers.get().stream().noneMatch(next -> next.url().equals(connection.server().url()))) {
        connection.fail("the server is no longer eligible; it may lag behind another one");
      }
    }
    return 0;
  }

  private void onFailure(WebSocketConnection connection, String reason, long nowNs) {
    connection.abort();
    current = null;
    open = null;
    failedInRound.add(connection.server().url());
    boolean isFailingOver = nextServer().isPresent();
    if (!isFailingOver) {
      endRound(nowNs);
    }
    report(connection.server().name(), reason, isFailingOver);
  }

  private void endRound(long nowNs) {
    failedInRound.clear();
    isBackingOff = true;
    nextAttemptNs =
        nowNs
            + ExponentialBackoff.delay(
                options.minBackoff().toNanos(), options.maxBackoff().toNanos(), failedRounds++);
  }

  private void report(String server, String reason, boolean isFailingOver) {
    failures.incrementAndGet();
    status = new Status(server, Optional.of(reason));
    if (!reason.equals(reportedFailures.put(server, reason))) {
      listener.onStatusChange(status);
    }
    listener.onClose(reason, isFailingOver);
  }

  /// The lock keeps a late message of a failed connection from following [Listener#onClose].
  private synchronized void deliver(
      WebSocketConnection connection, String text, boolean isOversized) {
    if (connection.failure().isPresent()) {
      return;
    }
    if (!isOversized) {
      listener.onMessage(text);
    } else if (!listener.onOversizedMessage(text)) {
      connection.fail("a message exceeds the limit of " + options.maxMessageBytes() + " bytes");
    }
  }

  /// Queues a message; returns false if no connection is open or the queue is full.
  public boolean send(String text) {
    WebSocketConnection connection = open;
    return connection != null && connection.send(text);
  }

  /// Whether a connection is open, and has received a message or pong within `period`.
  public boolean hasReceivedWithin(Duration period) {
    return open != null && silenceNs <= period.toNanos();
  }

  /// Whether no message is waiting to be written.
  public boolean isQueueEmpty() {
    WebSocketConnection connection = open;
    return connection == null || connection.isQueueEmpty();
  }

  /// Fails the open connection, if there is one. It delivers no further message.
  public void disconnect(String reason) {
    WebSocketConnection connection = open;
    if (connection != null) {
      connection.fail(reason);
    }
  }

  /// Removes the secrets of the connected server from a text that it has sent.
  public String redact(String text) {
    WebSocketConnection connection = open;
    return connection == null ? text : connection.server().redactor().apply(text);
  }

  public Status status() {
    return status;
  }

  /// The number of connections on which a server has responded.
  public long connections() {
    return connections.get();
  }

  /// The number of failed connections and attempts.
  public long failures() {
    return failures.get();
  }

  /// Closes the connection, without calling the listener.
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      open = null;
      status = new Status(status.server(), Optional.of("closed"));
      if (current != null) {
        current.abort();
      }
    }
    transport.close(); // waits for the event loop, which takes the lock
  }
}
