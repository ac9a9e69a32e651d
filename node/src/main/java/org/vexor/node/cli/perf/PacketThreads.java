package org.vexor.node.cli.perf;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.vexor.base.Shutdown;
import org.vexor.node.cli.options.Confirmation;
import org.vexor.node.cli.startup.CpuAffinity;
import org.vexor.packet.BackendReport;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;

/// A group of engines, each of which is driven and closed by its own thread.
final class PacketThreads implements AutoCloseable {
  private final List<PacketEngine> engines;
  private final List<Thread> threads = new ArrayList<>();
  private final int busyPollMicros;
  private volatile boolean isClosed;
  private volatile @Nullable Throwable failure;

  /// The counters and the report of the whole group.
  final PacketEngine view;

  /// Opens the engines.
  ///
  /// @throws PortException if the backend is unavailable
  PacketThreads(Selection selection, int count, PrintWriter err) {
    busyPollMicros = selection.busyPollMicros();
    engines = PacketEngines.openGroup(selection, count);
    view = PacketEngines.groupView(engines);
    Confirmation.prompt(selection.confirmSeconds(), view, err);
  }

  /// Starts the threads, and waits until their ports are open.
  ///
  /// @param setup opens an engine's ports on its thread, and returns its duty cycle
  void start(List<Integer> cpus, Function<PacketEngine, Runnable> setup) {
    for (PacketEngine engine : engines) {
      int index = threads.size();
      var ready = new CountDownLatch(1);
      Runnable task =
          () -> {
            try (engine) {
              if (index < cpus.size()) {
                CpuAffinity.pin(cpus.get(index));
              }
              Runnable dutyCycle = setup.apply(engine);
              ready.countDown();
              while (!isClosed) {
                dutyCycle.run();
              }
            } catch (RuntimeException | Error e) {
              failure = e;
              ready.countDown();
            }
          };
      threads.add(Thread.ofPlatform().daemon().name("perf-" + index).start(task));
      Shutdown.await("the setup of thread perf-" + index, ready::await);
      checkFailure();
    }
  }

  /// Rethrows the failure of a thread, if any.
  void checkFailure() {
    Throwable cause = failure;
    if (cause != null) {
      throw cause instanceof PortException e ? e : new IllegalStateException(cause);
    }
  }

  int size() {
    return engines.size();
  }

  long cpuTimeNs() {
    var bean = ManagementFactory.getThreadMXBean();
    return threads.stream().mapToLong(thread -> bean.getThreadCpuTime(thread.threadId())).sum();
  }

  /// Returns the backend, its mode, and the threads and queues in use.
  ObjectNode toJson() {
    BackendReport report = view.report();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("backend", report.backend().label()).put("mode", report.mode()).put("threads", size());
    report
        .device()
        .ifPresent(
            device ->
                json.put("queues", device.queueRanges()).put("busy_poll_micros", busyPollMicros));
    return json;
  }

  @Override
  public void close() {
    isClosed = true;
    threads.forEach(Shutdown::join);
    engines.subList(threads.size(), size()).forEach(PacketEngine::close);
  }
}
