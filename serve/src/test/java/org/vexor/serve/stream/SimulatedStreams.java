package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.grpc.CallSetup;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.nats.Broker;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.serve.stream.sse.SseConfig;
import org.vexor.serve.stream.sse.SseFeed;
import org.vexor.turbine.entries.StreamLock;

/// A node's stream outputs without threads or sockets, for simulations. The caller runs them step
/// by step.
public final class SimulatedStreams implements Service {
  /// Buffers so small that every consumer that pauses must catch up from the ledger.
  private static final StreamBuffers BUFFERS = new StreamBuffers(2 << 10, 1, 1 << 20);

  private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(EventDispatcher.TICK_MS);
  private static final int PACED_TASKS_PER_STEP = 16;
  private static final int TICKS_PER_SECOND = 1_000 / EventDispatcher.TICK_MS;

  private final Broker broker;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> pacedTasks = new ArrayDeque<>();
  private @Nullable Outputs outputs;
  private LookupTableResolver tables = TestResolvers.offline();
  private SplittableRandom schedule = new SplittableRandom(0);
  private long lockTimeNs;

  /// Its clock sometimes jumps, so that the verifying thread runs out of time.
  private final StreamLock lock =
      new StreamLock(() -> lockTimeNs += schedule.nextInt(16) == 0 ? 1_000_000 : 0);

  /// Whether the stream thread holds the lock until the next step, so that shreds are queued.
  private boolean isBusy;

  private boolean runsTasksInline;
  private long nextTickNs;
  private long nextTableFetchNs;
  private long ticks;

  /// Creates outputs whose NATS messages go to `broker`.
  public SimulatedStreams(Broker broker) {
    this.broker = broker;
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    var nats =
        new NatsConfig(
            List.of(),
            "vexor",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            1,
            Optional.empty());
    var config =
        new StreamConfig(
            Optional.of(StreamRig.grpcConfig(StreamRig.ANY_PORT)),
            Optional.of(new SseConfig(StreamRig.ANY_PORT, List.of())),
            Optional.of(nats),
            Optional.empty(),
            StreamLimits.DEFAULT,
            1 << 20,
            BUFFERS);
    Outputs.Inputs inputs = StreamService.inputs(node, config.lookupTableBytes(), () -> true);
    tables = inputs.tables();
    try {
      outputs =
          new Outputs(
              config,
              inputs,
              new Outputs.Threads(
                  this::execute, lock, pacedTasks::add, Runnable::run, tasks::add, tasks::add),
              Optional.of(broker));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    saveCheckpoint();
    outputs().subscribe(node.subscriptions());
  }

  @Override
  public Optional<String> notReadyReason() {
    return outputs().readinessProblem().map(Problem::reason);
  }

  private Outputs outputs() {
    return Objects.requireNonNull(outputs);
  }

  private void execute(Runnable task) {
    tasks.add(task);
    if (runsTasksInline) {
      runsTasksInline = false;
      runTasks();
      runsTasksInline = true;
    }
  }

  private void runTasks() {
    for (int count = 0; !tasks.isEmpty(); count++) {
      assertTrue(count < 100_000, "the stream thread never becomes idle");
      tasks.remove().run();
    }
  }

  /// Runs an action that waits for a task on the stream thread, as a gRPC request does. During the
  /// action, tasks run as soon as they are submitted, so that the action does not deadlock.
  public void runBlocking(Runnable action) {
    runsTasksInline = true;
    action.run();
    runsTasksInline = false;
  }

  /// Does the work of the outputs' threads that is due at `nowNs`: fetches lookup tables, and runs
  /// the timers and the queued tasks.
  public void step(long nowNs) {
    if (nowNs >= nextTableFetchNs) {
      nextTableFetchNs = nowNs + tables.fetch().toNanos();
    }
    if (nowNs >= nextTickNs) {
      nextTickNs = nowNs + TICK_NS;
      outputs().tick();
      if (++ticks % TICKS_PER_SECOND == 0) {
        outputs().everySecond();
      }
      if (ticks % (5 * TICKS_PER_SECOND) == 0) {
        saveCheckpoint();
      }
    }
    runTasks();
    for (int i = 0; i < PACED_TASKS_PER_STEP && !pacedTasks.isEmpty(); i++) {
      pacedTasks.remove().run();
      runTasks();
    }
    schedule = new SplittableRandom(nowNs + lockTimeNs);
    lockTimeNs += 10_000_000;
    if (schedule.nextInt(3) == 0) {
      isBusy = !isBusy;
      if (isBusy) {
        lock.lock();
      } else {
        lock.unlock();
      }
    }
  }

  /// Does the work of the thread that publishes to NATS.
  public void publish() throws InterruptedException {
    boolean _ = outputs().nats.orElseThrow().publish(0);
  }

  private void saveCheckpoint() {
    try {
      outputs().nats.orElseThrow().saveCheckpoint();
    } catch (IOException _) {
      // An injected disk error. As in a node, the next save tries again.
    }
  }

  /// The handler of a gRPC method.
  public ServerCallHandler<?, ?> handler(MethodDescriptor<?, ?> method) {
    return outputs().services.stream()
        .map(
            service ->
                ServerInterceptors.intercept(service, new CallSetup(outputs().access, false)))
        .map(service -> service.getMethod(method.getFullMethodName()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow()
        .getServerCallHandler();
  }

  /// The server-sent events output.
  public SseFeed sse() {
    return outputs().sse.orElseThrow();
  }
}
