package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.runtime.status.Row;
import org.vexor.serve.http.EventSource;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.metrics.ComponentMetrics;
import org.vexor.serve.metrics.Exposition;

/// The dashboard's event stream, which consists of topics. A topic is a named JSON value, such as
/// `traffic`. While the feed has subscribers, it polls the topics on its own thread and sends those
/// that have changed. After [#startSampling], the time series of the topic `history` are sampled
/// even without subscribers.
public final class PageFeed implements EventSource, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(PageFeed.class.getName());
  private static final int TICK_MS = 500;

  private final long startNs = System.nanoTime();
  private final String program;
  private final String version;
  private final Components components;
  private final AtomicBoolean isRecording = new AtomicBoolean();
  private final TopicPublisher publisher = new TopicPublisher();
  private final List<Topic> topics = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("vexor-page").factory());

  /// The number of polling rounds so far. Only the feed's thread uses this field and the next two.
  private long tickCount;

  private boolean isPolling;
  private boolean wasReady;

  private record Topic(String name, int intervalTicks, Supplier<JsonNode> valueSupplier) {}

  /// Creates a feed with the topics that every program has: `about`, `parts` (the status of the
  /// components) and `process`.
  ///
  /// @param program the name of the `vexor` subcommand, such as `run`
  public PageFeed(String program, String version, Components components) {
    this.program = program;
    this.version = version;
    this.components = components;
    JsonNode about =
        JsonNodeFactory.instance
            .objectNode()
            .put("program", program)
            .put("version", version)
            .put("pid", ProcessHandle.current().pid())
            .put("sinceMs", System.currentTimeMillis());
    add("about", 1, () -> about);
    add("parts", 2, () -> PartsJson.of(components.status()));
    add("process", 4, new ProcessJson());
  }

  /// The source of the status of the program's components.
  public ComponentSource components() {
    return components;
  }

  /// Adds a source of component statuses, which the dashboard and the metrics then include.
  public void addComponent(ComponentSource source) {
    components.add(source);
  }

  /// Writes the build, readiness and component metrics, which every program has.
  void writeMetrics(Exposition out, boolean isReady) {
    ComponentMetrics.write(out, program, version, isReady, components.status());
  }

  /// Starts recording the topic `history`, and adds the topic `ready`, which mirrors `/readyz`.
  /// Further calls have no effect.
  void startSampling(Supplier<Optional<Problem>> problem) {
    if (!isRecording.getAndSet(true)) {
      add("ready", 2, () -> readiness(problem.get()));
      var history = new TimeSeries();
      add("history", 2 * TimeSeries.PERIOD_SECONDS, history::json);
      var _ =
          executor.scheduleWithFixedDelay(
              () ->
                  history.sample(System.nanoTime(), System.currentTimeMillis(), this::currentValue),
              TimeSeries.PERIOD_SECONDS,
              TimeSeries.PERIOD_SECONDS,
              TimeUnit.SECONDS);
    }
  }

  /// The field `component` names the row that reports the same fault, so that it is one alert. It
  /// is `startup` while a program that has just started has no fault to report.
  JsonNode readiness(Optional<Problem> problem) {
    wasReady |= problem.isEmpty();
    return JsonNodeFactory.instance
        .objectNode()
        .put("ready", problem.isEmpty())
        .put("reason", problem.map(Problem::reason).orElse(""))
        .put("component", problem.map(this::componentOf).orElse(""));
  }

  private String componentOf(Problem problem) {
    List<ComponentStatus> rows = components.status();
    if (isStarting() && rows.stream().noneMatch(PartsJson::isAlert)) {
      return "startup";
    }
    return Row.causesIn(rows).componentOf(problem.kind()).orElse(problem.component());
  }

  private boolean isStarting() {
    return !wasReady && System.nanoTime() - startNs < ReceiveHealth.DISCOVERY_NS;
  }

  private JsonNode currentValue(String name) {
    return topics.stream()
        .filter(topic -> topic.name().equals(name))
        .findFirst()
        .flatMap(PageFeed::readValue)
        .orElse(JsonNodeFactory.instance.missingNode());
  }

  /// Adds a topic. Thread-safe.
  ///
  /// @param intervalTicks the polling interval, in ticks of 500 ms
  /// @param valueSupplier supplies the topic's value; it is called on the feed's thread and must
  ///   not block
  public PageFeed add(String name, int intervalTicks, Supplier<JsonNode> valueSupplier) {
    topics.add(new Topic(name, intervalTicks, valueSupplier));
    return this;
  }

  /// Polls the topics that are due, and schedules the next poll. Polling stops when there are no
  /// subscribers.
  private void poll() {
    isPolling = publisher.hasSubscribers();
    if (!isPolling) {
      publisher.clear();
      return;
    }
    tickCount++;
    for (Topic topic : topics) {
      if (tickCount % topic.intervalTicks() == 0 || !publisher.hasValue(topic.name())) {
        publish(topic);
      }
    }
    var _ = executor.schedule(this::poll, TICK_MS, TimeUnit.MILLISECONDS);
  }

  private void publish(Topic topic) {
    readValueAsText(topic).ifPresent(text -> publisher.publish(topic.name(), text));
  }

  private static Optional<String> readValueAsText(Topic topic) {
    return readValue(topic).map(JsonNode::toString);
  }

  private static Optional<JsonNode> readValue(Topic topic) {
    try {
      return Optional.of(topic.valueSupplier().get());
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "the dashboard cannot show " + topic.name(), e);
      return Optional.empty();
    }
  }

  /// Sends the current values of the named topics to one client, asynchronously.
  public void publish(Set<String> names, SocketClient client) {
    executor.execute(
        () ->
            topics.stream()
                .filter(topic -> names.contains(topic.name()))
                .forEach(
                    topic ->
                        readValueAsText(topic)
                            .ifPresent(
                                text -> client.send(TopicPublisher.event(topic.name(), text)))));
  }

  @Override
  public void onConnect(HttpCall call, SocketClient client) {
    subscribe(client);
  }

  /// Adds a subscriber.
  public void subscribe(SocketClient client) {
    publisher.subscribe(client);
    executor.execute(
        () -> {
          if (!isPolling) {
            poll();
          }
        });
  }

  @Override
  public void onDisconnect(SocketClient client) {
    publisher.unsubscribe(client);
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
