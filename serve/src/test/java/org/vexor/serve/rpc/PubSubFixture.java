package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.SocketClient;
import org.vexor.solana.Signature;

/// The subscription logic on one thread, with a manual clock, in-memory clients and a [StubPubSub]
/// as the upstream node. Messages cross the upstream connection only in [#flush]. JSON is written
/// with single quotes.
final class PubSubFixture implements SubscriptionSource, SubscriptionSource.Upstream, Scheduler {
  static final String UNAVAILABLE = "cannot subscribe at the upstream RPC node: ";

  final StubPubSub node = new StubPubSub();
  final Refusals refusals = new Refusals();
  final Map<Signature, TransactionStatus> statuses = new HashMap<>();
  final Map<Signature, TransactionStatus> cachedStatuses = new HashMap<>();

  /// The number of signatures of each poll.
  final List<String> polls = new ArrayList<>();

  /// The errors of the next polls.
  final Queue<IOException> pollFailures = new ArrayDeque<>();

  final Queue<String> toUpstream = new ArrayDeque<>();
  final List<String> disconnects = new ArrayList<>();
  final List<String> otherRequests = new ArrayList<>();
  final Subscribers subscribers;
  Optional<String> otherResponse = Optional.empty();
  Optional<String> failure = Optional.empty();
  boolean isQueueFull;
  boolean isSilent;
  int maxSignatures = 256;
  Runnable duringPoll = () -> {};

  /// Simulates timers that have already started when they are cancelled.
  boolean ignoresCancellation;

  private boolean isOpen;
  private final boolean hasUpstream;
  private final PubSub pubSub;
  private final Map<Runnable, Duration> timers = new LinkedHashMap<>();
  private Duration now = Duration.ZERO;
  private Client connection = new Client();

  PubSubFixture(boolean hasUpstream) {
    this.hasUpstream = hasUpstream;
    subscribers = new Subscribers(this, this, refusals);
    pubSub =
        new PubSub(
            subscribers,
            request -> {
              otherRequests.add(request);
              return otherResponse;
            });
  }

  /// A proxy whose upstream connection is open.
  static PubSubFixture connected() {
    var fixture = new PubSubFixture(true);
    fixture.open();
    return fixture;
  }

  static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  static Signature signature(int number) {
    return Signature.of(ByteBuffer.allocate(Signature.LENGTH).putInt(number).array());
  }

  static String request(int id, String method, String params) {
    return "{'jsonrpc':'2.0','id':%d,'method':'%s','params':%s}".formatted(id, method, params);
  }

  static String result(Object value) {
    return json("{'jsonrpc':'2.0','result':%s,'id':1}".formatted(value));
  }

  static String error(int code, String message) {
    return json(
        "{'jsonrpc':'2.0','error':{'code':%d,'message':'%s'},'id':1}".formatted(code, message));
  }

  static String notification(String kind, String result, long id) {
    return StubPubSub.notification(kind, json(result), id);
  }

  void open() {
    isOpen = true;
    connection = new Client();
    node.connect(connection);
    subscribers.onUpstreamOpen();
  }

  void fail(boolean isFailingOver) {
    isOpen = false;
    toUpstream.clear();
    node.onDisconnect(connection);
    subscribers.onUpstreamClose("lost", isFailingOver);
  }

  /// Exchanges messages with the upstream node until none is left.
  void flush() {
    do {
      while (!toUpstream.isEmpty()) {
        node.onMessage(connection, toUpstream.remove());
      }
      connection.take().forEach(subscribers::onUpstreamMessage);
    } while (!toUpstream.isEmpty());
  }

  void publish(String kind, String result) {
    flush();
    node.publish(kind, json(result));
    flush();
  }

  /// Responds to the oldest upstream request in place of the stub.
  void respond(String members) {
    JsonNode id = PubSub.parse(toUpstream.remove()).path("id");
    subscribers.onUpstreamMessage(json("{%s,'id':%s}".formatted(members, id)));
  }

  void advance(Duration duration) {
    now = now.plus(duration);
    for (Runnable task : List.copyOf(timers.keySet())) {
      Duration due = timers.get(task);
      if (due != null && due.compareTo(now) <= 0) {
        timers.remove(task);
        task.run();
      }
    }
  }

  int timerCount() {
    return timers.size();
  }

  Client client() {
    var client = new Client();
    subscribers.add(client);
    return client;
  }

  @Override
  public Runnable schedule(Duration delay, Runnable task) {
    timers.put(task, now.plus(delay));
    return ignoresCancellation ? () -> {} : () -> timers.remove(task);
  }

  @Override
  public Optional<Upstream> upstream() {
    return hasUpstream ? Optional.of(this) : Optional.empty();
  }

  @Override
  public boolean send(String text) {
    return !isQueueFull && toUpstream.add(text);
  }

  @Override
  public void disconnect(String reason) {
    disconnects.add(reason);
  }

  @Override
  public void onResult(Optional<String> result) {
    failure = result;
  }

  @Override
  public boolean isResponsive() {
    return isOpen && !isSilent;
  }

  @Override
  public String redact(String text) {
    return text.replace("SECRET", "...");
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return Optional.ofNullable(cachedStatuses.get(signature));
  }

  @Override
  public int maxSignatures() {
    return maxSignatures;
  }

  @Override
  public List<Optional<TransactionStatus>> currentStatuses(List<Signature> signatures)
      throws IOException {
    polls.add(Integer.toString(signatures.size()));
    duringPoll.run();
    if (!pollFailures.isEmpty()) {
      throw pollFailures.remove();
    }
    return signatures.stream().map(each -> Optional.ofNullable(statuses.get(each))).toList();
  }

  @Override
  public void attach(Subscribers attached) {
    throw new UnsupportedOperationException("the fixture creates its own subscribers");
  }

  /// Records the messages and the close that it is sent.
  final class Client implements SocketClient {
    private final List<String> received = new ArrayList<>();

    void sendText(String text) {
      pubSub.onMessage(this, json(text));
    }

    /// Sends a request with the ID 1, without flushing.
    void start(String method, String params) {
      sendText(request(1, method, params));
    }

    /// Sends a request with the ID 1, and returns everything that has arrived.
    List<String> call(String method, String params) {
      start(method, params);
      flush();
      return take();
    }

    /// Returns the ID of a subscription that must succeed.
    long subscribe(String method, String params) {
      String response = call(method, params).getFirst();
      return Long.parseLong(PubSub.parse(response).path("result").asText(response));
    }

    List<String> take() {
      List<String> messages = List.copyOf(received);
      received.clear();
      return messages;
    }

    void disconnect() {
      pubSub.onDisconnect(this);
    }

    @Override
    public void send(String text) {
      received.add(text);
    }

    @Override
    public void close() {
      received.add("closed");
    }

    @Override
    public void closeWithError(String reason) {
      received.add(reason);
    }
  }
}
