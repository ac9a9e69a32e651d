package org.vexor.serve.simulation;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.vexor.examples.nats.Checkpoint;
import org.vexor.examples.nats.FinalizedBlockReader;
import org.vexor.serve.stream.nats.Broker;

/// An in-memory JetStream stream with a maximum age and a duplicate window. It outlives node
/// restarts, and can lose its newest messages. Each publisher has a [Connection].
public final class SimulatedBroker {
  private record Stored(Broker.Message message, long timeNs) {}

  private final LongSupplier clock;
  private final List<Connection> connections = new ArrayList<>();

  /// Every message that was stored and not rolled back. Its index plus one is its sequence number.
  private final List<Stored> log = new ArrayList<>();

  private final Map<String, Integer> sequencesById = new HashMap<>();
  private final Set<Long> deletedSequences = new HashSet<>();
  private long maxAgeNs = Long.MAX_VALUE;
  private long duplicateWindowNs = Long.MAX_VALUE;
  private int maxMessages = Integer.MAX_VALUE;
  private int removedCount;
  private Instant created = Instant.EPOCH;

  /// Creates a stream that keeps everything, until [#setLimits] is called.
  public SimulatedBroker(LongSupplier clock) {
    this.clock = clock;
  }

  public void setLimits(Duration maxAge, Duration duplicateWindow) {
    maxAgeNs = maxAge.toNanos();
    duplicateWindowNs = duplicateWindow.toNanos();
  }

  /// Removes all messages, as a size limit would. Their IDs stay in the duplicate window.
  public void purge() {
    removedCount = log.size();
  }

  /// Removes the oldest messages from now on, so that at most `count` remain.
  public void setMaxMessages(int count) {
    maxMessages = count;
  }

  /// Deletes a message in the middle of the stream, as `nats stream rmm` does.
  public void deleteMessage(long sequence) {
    deletedSequences.add(sequence);
  }

  /// Deletes the stream. The next message has the sequence number 1.
  public void delete() {
    connections.forEach(Connection::disconnect);
    log.clear();
    sequencesById.clear();
    deletedSequences.clear();
    removedCount = 0;
    created = created.plusSeconds(1);
  }

  /// Simulates a power failure that loses up to `maxLostMessages` of the newest messages. All
  /// messages up to and including the first `final` status count as already on disk, and are kept.
  /// If there is no such status, nothing is lost.
  public void rollBack(int maxLostMessages) {
    connections.forEach(Connection::disconnect);
    int durableCount = 0;
    while (durableCount < log.size()
        && !log.get(durableCount++).message().id().contains("final")) {}
    int keptCount = Math.max(Math.max(durableCount, removedCount), log.size() - maxLostMessages);
    log.subList(keptCount, log.size()).clear();
    sequencesById.values().removeIf(sequence -> sequence > keptCount);
  }

  /// Adds a message to the stream, unless it is a duplicate.
  public Broker.Ack store(Broker.Message message) {
    Integer earlier = sequencesById.get(message.id());
    if (earlier != null && ageNs(earlier) < duplicateWindowNs) {
      return new Broker.Ack.Stored(earlier, true);
    }
    log.add(new Stored(message, clock.getAsLong()));
    sequencesById.put(message.id(), log.size());
    return new Broker.Ack.Stored(log.size(), false);
  }

  private long ageNs(int sequence) {
    return clock.getAsLong() - log.get(sequence - 1).timeNs();
  }

  private long firstSequence() {
    removedCount = Math.max(removedCount, log.size() - maxMessages);
    while (removedCount < log.size() && ageNs(removedCount + 1) >= maxAgeNs) {
      removedCount++;
    }
    return removedCount + 1L;
  }

  public long lastSequence() {
    return log.size();
  }

  /// The message with this sequence number; empty if it was removed or does not exist yet.
  public Optional<Broker.Message> get(long sequence) {
    return sequence < firstSequence()
            || sequence > log.size()
            || deletedSequences.contains(sequence)
        ? Optional.empty()
        : Optional.of(log.get((int) sequence - 1).message());
  }

  /// The messages from `sequence` on, by sequence number.
  public NavigableMap<Long, Broker.Message> messagesFrom(long sequence) {
    NavigableMap<Long, Broker.Message> messages = new TreeMap<>();
    for (long each = Math.max(sequence, firstSequence()); each <= log.size(); each++) {
      if (!deletedSequences.contains(each)) {
        messages.put(each, get(each).orElseThrow());
      }
    }
    return messages;
  }

  /// Creates the reference consumer on this stream, for [#readFrom].
  public FinalizedBlockReader reader(
      Checkpoint checkpoint, FinalizedBlockReader.Listener listener) {
    return new FinalizedBlockReader(
        checkpoint,
        sequences ->
            sequences.stream()
                .flatMap(each -> get(each).stream())
                .map(Broker.Message::data)
                .toList(),
        listener);
  }

  /// Passes the statuses from `sequence` on to a reader, and returns the next sequence number.
  public long readFrom(long sequence, FinalizedBlockReader reader)
      throws IOException, InterruptedException {
    for (Broker.Message message : messagesFrom(sequence).values()) {
      if (message.subject().equals("vexor.slots")) {
        reader.onStatus(message.data());
      }
    }
    return lastSequence() + 1;
  }

  /// Creates the connection of one publisher.
  public Connection connection() {
    var connection = new Connection();
    connections.add(connection);
    return connection;
  }

  /// A publisher's path to the stream. Requests take effect at once, but each adds a round trip to
  /// the time for which the publishing thread [is blocked][#isBlocked].
  public final class Connection implements Broker {
    private boolean isDown;
    private boolean isConnected;
    private boolean deniesConsumers;
    private long failingRoundTrip = -1;
    private long roundTripNs;
    private long blockedUntilNs = Long.MIN_VALUE;
    private long roundTrips;
    private long nextSequence;

    private Connection() {}

    @Override
    public void claim(boolean hasLiveBlock) {} // a simulation has only one cluster

    public void setDown(boolean down) {
      isDown = down;
      isConnected &= !down;
    }

    public void setDeniesConsumers(boolean denies) {
      deniesConsumers = denies;
    }

    /// Makes one request fail, after `count` further requests.
    public void failAfter(int count) {
      failingRoundTrip = roundTrips + count;
    }

    public void setRoundTrip(Duration roundTrip) {
      roundTripNs = roundTrip.toNanos();
    }

    /// Whether the publishing thread would still be waiting for its earlier requests.
    public boolean isBlocked() {
      return clock.getAsLong() < blockedUntilNs;
    }

    public long roundTrips() {
      return roundTrips;
    }

    private void requireConnection() throws IOException {
      if (!isConnected) {
        throw new IOException("Connection refused");
      }
    }

    private void request() throws IOException {
      requireConnection();
      if (roundTrips++ == failingRoundTrip) {
        throw new IOException("Connection reset");
      }
      blockedUntilNs = Math.max(blockedUntilNs, clock.getAsLong()) + roundTripNs;
    }

    @Override
    public void connect() throws IOException {
      isConnected = !isDown;
      request();
    }

    @Override
    public List<Ack> publish(List<Broker.Message> messages) throws IOException {
      request();
      return messages.stream().map(SimulatedBroker.this::store).toList();
    }

    @Override
    public StreamInfo streamInfo() throws IOException {
      request();
      return new StreamInfo(
          firstSequence(), lastSequence(), created, maxMessages < Integer.MAX_VALUE);
    }

    @Override
    public Optional<Envelope> first(String subject, long sequence) throws IOException {
      return find(subject, messagesFrom(sequence));
    }

    @Override
    public Optional<Envelope> last(String subject) throws IOException {
      return find(subject, messagesFrom(1).descendingMap());
    }

    private Optional<Envelope> find(String subject, Map<Long, Broker.Message> messages)
        throws IOException {
      request();
      return messages.entrySet().stream()
          .filter(each -> subject.endsWith(">") || each.getValue().subject().equals(subject))
          .findFirst()
          .map(each -> envelope(each.getKey(), each.getValue()));
    }

    private static Envelope envelope(long sequence, Broker.Message message) {
      Map<String, String> headers = new HashMap<>(message.headers());
      headers.put(MESSAGE_ID, message.id());
      return new Envelope(sequence, headers);
    }

    @Override
    public long follow(long sequence) throws IOException {
      request();
      if (deniesConsumers) {
        throw new ReadDeniedException("Permissions Violation");
      }
      nextSequence = Math.max(sequence, firstSequence());
      return messagesFrom(nextSequence).size();
    }

    @Override
    public Optional<Envelope> next(Duration timeout) throws IOException {
      requireConnection();
      nextSequence = Math.max(nextSequence, firstSequence());
      while (deletedSequences.contains(nextSequence)) {
        nextSequence++;
      }
      return get(nextSequence).map(message -> envelope(nextSequence++, message));
    }

    @Override
    public void disconnect() {
      isConnected = false;
    }
  }
}
