package org.vexor.serve.stream.sse;

import io.netty.channel.Channel;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.serve.stream.history.Output;
import org.vexor.turbine.entries.StreamEvent;

/// Delivers stream events to the connections of the server-sent events port. Confined to the stream
/// thread, which produces the events, except where noted. The events are formatted and written on
/// the Netty event loop of the connections.
public final class SseFeed implements Output<SseConnection> {
  private final Set<SseConnection> connections = ConcurrentHashMap.newKeySet();
  private final EventHistory history;
  private final AccessControl accessControl;
  private final Executor streamThread;
  private final Executor eventLoop;
  private final EventDispatcher<SseConnection> feed;
  private final SseEvents formatter;

  /// Creates the feed.
  ///
  /// @param streamThread runs tasks on the stream thread
  /// @param eventLoop the single event loop that handles all connections
  public SseFeed(
      EventHistory history,
      AccessControl accessControl,
      Executor streamThread,
      Executor eventLoop) {
    this.history = history;
    this.accessControl = accessControl;
    this.streamThread = streamThread;
    this.eventLoop = eventLoop;
    feed = history.feed(this);
    formatter = new SseEvents(history.tables());
  }

  /// Creates the handler for a new connection, which goes into the pipeline after an HTTP codec.
  /// Thread-safe.
  public SseConnection connection(Channel channel) {
    return new SseConnection(channel, this, accessControl);
  }

  /// Starts delivery to a connection: from `fromSlot` if it is present, and otherwise with the next
  /// live event. Thread-safe.
  void subscribe(SseConnection connection, Optional<Long> fromSlot) {
    streamThread.execute(
        () -> {
          connections.add(connection);
          connection.flushResponseHeader();

          fromSlot.ifPresentOrElse(
              slot -> feed.start(connection, OptionalLong.of(slot), false),
              () -> feed.start(connection));
        });
  }

  /// Stops delivery to a connection. Thread-safe.
  void unsubscribe(SseConnection connection) {
    streamThread.execute(
        () -> {
          connections.remove(connection);
          feed.stop(connection);
        });
  }

  /// Resumes delivery to the connections that can take events again. Thread-safe.
  void wake() {
    feed.wake();
  }

  /// Records each connection's lag and queued bytes in the metrics of its access token. Call once
  /// per second.
  public void updateMetrics() {
    connections.forEach(connection -> connection.recordMetrics(feed.lagSlots(connection)));
  }

  /// The number of subscribed connections. Thread-safe.
  public int subscriberCount() {
    return connections.size();
  }

  @Override
  public boolean isOrdered() {
    return false;
  }

  @Override
  public boolean hasRoom(SseConnection connection) {
    return connection.hasRoom();
  }

  @Override
  public boolean isLowPriority(SseConnection connection) {
    return connection.isLowPriority();
  }

  @Override
  public void deliver(List<SseConnection> consumers, StreamEvent event) {
    if (event instanceof StreamEvent.Started) {
      return;
    }
    // With finality, a `complete` status has no ID, since its block may still be replaced.
    if (event instanceof StreamEvent.Completed block && !history.hasFinality()) {
      consumers.stream()
          .collect(Collectors.groupingBy(connection -> feed.resumeSlot(connection, block)))
          .forEach((id, recipients) -> send(recipients, event, id));
    } else {
      send(List.copyOf(consumers), event, SseEvents.NO_ID);
    }
  }

  private void send(List<SseConnection> recipients, StreamEvent event, long completeId) {
    recipients.forEach(SseConnection::onEventQueued);
    eventLoop.execute(
        () -> {
          SseConnection.send(recipients, formatter.render(event, completeId));
          recipients.forEach(SseConnection::onEventWritten);
        });
  }

  @Override
  public boolean onLagged(SseConnection connection) {
    eventLoop.execute(() -> connection.disconnect(Disconnect.LAGGED, "fell behind; read faster"));
    return true;
  }

  @Override
  public void failed(SseConnection connection, String reason) {
    eventLoop.execute(() -> connection.disconnect(Disconnect.UNAVAILABLE, reason));
  }

  @Override
  public void onChainReset(SseConnection connection, String reason) {
    eventLoop.execute(() -> SseConnection.send(List.of(connection), SseEvents.reset(reason)));
    failed(connection, reason);
  }
}
