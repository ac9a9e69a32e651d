package org.vexor.serve.stream.sse;

import io.netty.channel.Channel;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.history.Feed;
import org.vexor.serve.stream.history.History;
import org.vexor.serve.stream.history.Output;
import org.vexor.serve.stream.history.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// Delivers stream events to the connections of the server-sent events port. Confined to the stream
/// thread, which produces the events, except where noted. The events are formatted and written on
/// the Netty event loop of the connections.
public final class SseFeed implements Output<SseConnection> {
  private final Set<SseConnection> connections = ConcurrentHashMap.newKeySet();
  private final History history;
  private final AccessControl access;
  private final Executor streamThread;
  private final Executor portThread;
  private final Feed<SseConnection> feed;
  private final SseEvents events;

  /// Creates the feed.
  ///
  /// @param streamThread runs tasks on the stream thread
  /// @param portThread the single event loop that handles all connections
  public SseFeed(
      History history, AccessControl access, Executor streamThread, Executor portThread) {
    this.history = history;
    this.access = access;
    this.streamThread = streamThread;
    this.portThread = portThread;
    feed = history.feed(this);
    events = new SseEvents(history.tables());
  }

  /// Creates the handler for a new connection, which goes into the pipeline after an HTTP codec.
  /// Thread-safe.
  public SseConnection connection(Channel channel) {
    return new SseConnection(channel, this, access);
  }

  /// Starts delivery to a connection: from `fromSlot` if it is present, and otherwise with the next
  /// live event. Without a ledger, delivery always starts live, and the slots from `fromSlot` to
  /// the newest slot are reported as a gap. Thread-safe.
  void join(SseConnection connection, Optional<Long> fromSlot) {
    streamThread.execute(
        () -> {
          connections.add(connection);
          connection.joined();

          if (fromSlot.isPresent() && history.stored().isPresent()) {
            feed.start(connection, OptionalLong.of(fromSlot.get()), false);
            return;
          }
          feed.start(connection);
          fromSlot
              .map(
                  first ->
                      new ChainEntry.Gap(
                          first,
                          Math.max(first, history.newestSlot()),
                          ChainEntry.Reason.NOT_STORED))
              .ifPresent(gap -> deliver(List.of(connection), new StreamEvent.Gap(gap, true)));
        });
  }

  /// Stops delivery to a connection. Thread-safe.
  void leave(SseConnection connection) {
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
  public void everySecond() {
    connections.forEach(reader -> reader.sample(feed.lagSlots(reader)));
  }

  /// The number of subscribed connections. Thread-safe.
  public int subscribers() {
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
  public void deliver(List<SseConnection> consumers, StreamEvent event) {
    if (event instanceof StreamEvent.Started) {
      return;
    }
    List<SseConnection> recipients = List.copyOf(consumers);
    boolean hasFinality = history.finalizedSlot() >= 0;
    recipients.forEach(SseConnection::reserve);
    portThread.execute(
        () -> {
          SseConnection.send(recipients, events.render(event, hasFinality));
          recipients.forEach(SseConnection::sent);
        });
  }

  @Override
  public boolean overrun(SseConnection connection) {
    portThread.execute(() -> connection.end(Disconnect.LAGGED, "fell behind; read faster"));
    return true;
  }

  @Override
  public void failed(SseConnection connection, String reason) {
    portThread.execute(() -> connection.end(Disconnect.UNAVAILABLE, reason));
  }
}
