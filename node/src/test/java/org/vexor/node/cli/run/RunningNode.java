package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.vexor.node.cli.VexorCommand;
import org.vexor.node.cli.gossip.GossipEntrypoint;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.supervisor.NodeFailure;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.testkit.Await;
import picocli.CommandLine;

/// Runs `vexor run` on a thread of this process, without the JIT warm-up. Closing it stops the
/// node.
final class RunningNode implements AutoCloseable {
  /// The shred version of the test cluster.
  static final int SHRED_VERSION = GossipEntrypoint.SHRED_VERSION;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Keeps a node on loopback and off the test's standard output, and lets it run without a leader
  /// schedule. Each applies unless the test sets that option, or an alternative to it.
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "--shred-version=" + SHRED_VERSION,
          "--shred-version=.*",
          "--tvu-bind=127.0.0.1:0",
          "--(tvu-bind|bind-address)=.*",
          "--backend=udp",
          "--backend=.*",
          "--status-socket=none",
          "--status-socket=.*",
          "--allow-unverified-shreds",
          "--allow-unverified-shreds.*",
          "--no-slot-lines",
          "--events=.*");

  private final StringWriter log = new StringWriter();
  private final CompletableFuture<NodeContext> context = new CompletableFuture<>();
  private final FutureTask<Integer> exitCode;
  private final Thread thread;

  private RunningNode(String... options) {
    var arguments = new ArrayList<>(List.of("run"));
    arguments.addAll(List.of(options));
    DEFAULTS.forEach(
        (option, replacement) -> {
          if (Stream.of(options).noneMatch(each -> each.matches(replacement))) {
            arguments.add(option);
          }
        });
    var messages = new PrintWriter(log, true);
    CommandLine program =
        VexorCommand.commandLine(Map.of(), "run").setOut(messages).setErr(messages);
    RunCommand run = Objects.requireNonNull(program.getSubcommands().get("run")).getCommand();
    run.customizer =
        config ->
            config
                .warmUp(Optional.empty())
                .service(
                    new Service() {
                      @Override
                      public void start(NodeContext node) {
                        node.supervisor().add(startSignal(node));
                      }
                    });
    exitCode = new FutureTask<>(() -> program.execute(arguments.toArray(String[]::new)));
    thread = Thread.ofPlatform().daemon().name("run").start(exitCode);
  }

  /// A worker that publishes the node. Workers run only after all services have started.
  private Worker startSignal(NodeContext node) {
    return Worker.parking(
        Worker.agent("test", () -> context.complete(node) ? 1 : 0),
        () -> LockSupport.parkNanos(10_000_000));
  }

  /// Starts a node, and waits until it runs.
  ///
  /// @param options each of the form `--name` or `--name=value`
  static RunningNode start(String... options) throws Exception {
    var node = new RunningNode(options);
    try {
      node.await(node.context::isDone);
      return node;
    } catch (AssertionError e) {
      node.close();
      throw e;
    }
  }

  /// Asserts that the node exits with a configuration error instead of starting, and returns its
  /// log.
  static String refusal(String... options) throws Exception {
    try (var node = new RunningNode(options)) {
      node.await(() -> node.context.isDone() || node.exitCode.isDone());
      assertFalse(node.context.isDone(), () -> "the node started: " + node.log);
      assertEquals(2, node.exitCode.get(), node.log::toString);
      return node.log.toString();
    }
  }

  NodeContext context() {
    return context.join();
  }

  /// Polls until the condition holds. Fails if the command exits first, or after a timeout.
  void await(Callable<Boolean> condition) throws Exception {
    Await.until(
        () -> log.toString() + rows(),
        () -> {
          boolean hasExited = exitCode.isDone();
          boolean holds = condition.call();
          assertFalse(hasExited && !holds, () -> "the node exited: " + log);
          return holds;
        });
  }

  /// Waits for a match of `regex` in the log, and returns its first group.
  String awaitLog(String regex) throws Exception {
    Pattern pattern = Pattern.compile(regex);
    await(() -> pattern.matcher(log.toString()).find());
    return pattern.matcher(log.toString()).results().findFirst().orElseThrow().group(1);
  }

  private List<ComponentStatus> rows() {
    return context.isDone() ? context().status() : List.of();
  }

  /// The status row of a component; empty if the node does not run it.
  Optional<ComponentStatus> row(String component) {
    return rows().stream().filter(row -> row.component().equals(component)).findFirst();
  }

  long metric(String component, String name) {
    return Objects.requireNonNull(row(component).orElseThrow().metrics().get(name)).longValue();
  }

  /// The bound address of the TVU.
  Endpoint tvu() {
    return context().receiver().port().localEndpoint();
  }

  /// Sends shreds to the TVU from 127.0.0.1, slowly enough that none is lost.
  void receive(List<byte[]> shreds) throws Exception {
    try (var socket = new DatagramSocket(Endpoint.loopback(0).toSocketAddress())) {
      for (List<byte[]> burst : shreds.stream().gather(Gatherers.windowFixed(32)).toList()) {
        long expected = metric("TVU", "datagrams") + burst.size();
        send(socket, burst);
        await(() -> metric("TVU", "datagrams") >= expected);
      }
    }
  }

  /// Sends shreds to the TVU without waiting.
  void send(DatagramSocket socket, List<byte[]> shreds) throws IOException {
    for (byte[] shred : shreds) {
      socket.send(new DatagramPacket(shred, shred.length, tvu().toSocketAddress()));
    }
  }

  @Override
  public void close() {
    stop();
  }

  /// Stops the node, and waits until the command has returned. Idempotent.
  void stop() {
    if (context.isDone()) {
      // A signal would reach the whole JVM. A failure shuts the node down in the same way.
      context().supervisor().fail(new NodeFailure("stopped by the test", null));
    } else {
      thread.interrupt();
    }
    assertDoesNotThrow(() -> exitCode.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS), log::toString);
  }
}
