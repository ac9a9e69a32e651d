package org.vexor.masque.proxy.outbound;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.vexor.masque.channel.SharedIoHandler;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.netty.IdleMode;
import org.vexor.netty.PacketLoops;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.packet.select.Selection;

/// Owns the proxy's packet event loops, and opens UDP sockets to targets on them. Each loop has a
/// packet engine that serves both the client-facing ports and the target sockets. Thread-safe.
public final class TargetSockets {
  private final EventLoopGroup loops;
  private final Map<Object, LoopSockets> socketsByLoop = new ConcurrentHashMap<>();
  private final List<LoopSockets> allLoopSockets = new CopyOnWriteArrayList<>();
  private final Map<EventLoop, FlowCounters> flowCountersByLoop = new ConcurrentHashMap<>();
  private final AtomicInteger nextLoopIndex = new AtomicInteger();
  private final LongAdder handOverDrops = new LongAdder();

  /// Starts the event loops.
  ///
  /// @param packets selects the backend of each loop's packet engine
  /// @throws PortException if the requested backend is unavailable
  public TargetSockets(
      int loopCount, ThreadFactory threadFactory, Selection packets, IdleMode idleMode) {
    IoHandlerFactory factory =
        executor -> {
          LoopEngine engine = LoopEngine.open(packets);
          socketsByLoop.put(executor, new LoopSockets(engine));
          return SharedIoHandler.newFactory(engine.engine(), idleMode).newHandler(executor);
        };
    loops = PacketLoops.create(loopCount, threadFactory, factory);
    loops.forEach(
        loop -> {
          LoopSockets sockets = socketsByLoop.get(loop);
          if (sockets != null) {
            sockets.loop((EventLoop) loop);
            allLoopSockets.add(sockets);
          }
        });
  }

  /// Returns the packet event loops, on which client-facing channels can be registered.
  public EventLoopGroup loops() {
    return loops;
  }

  /// Returns the sockets of `loop`, or empty if it is not one of the packet event loops.
  public Optional<LoopSockets> on(EventLoop loop) {
    return Optional.ofNullable(socketsByLoop.get(loop));
  }

  /// Returns the aggregate payload counters of the tunnels that run on `loop`, which need not be a
  /// packet event loop.
  public FlowCounters flows(EventLoop loop) {
    return flowCountersByLoop.computeIfAbsent(loop, _ -> new FlowCounters());
  }

  /// Returns the aggregate payload counters of each event loop that has had a tunnel.
  public List<FlowCounters> flows() {
    return List.copyOf(flowCountersByLoop.values());
  }

  /// Returns the sockets of each packet event loop.
  public List<LoopSockets> all() {
    return allLoopSockets;
  }

  /// Returns the sockets of the only packet event loop; empty if there are several loops.
  public Optional<LoopSockets> only() {
    return allLoopSockets.size() == 1 ? Optional.of(allLoopSockets.getFirst()) : Optional.empty();
  }

  /// Opens a socket that is connected to `target`. The socket runs on `loop` if that is a packet
  /// event loop, and otherwise on one chosen round-robin.
  ///
  /// @param loop the event loop of the request stream, on which this method must be called
  /// @return a stage that completes on `loop`, or fails with [PortException]
  public CompletionStage<TargetSocket> open(
      EventLoop loop, Endpoint target, TargetListener listener) {
    LoopSockets sameLoopSockets = socketsByLoop.get(loop);
    if (sameLoopSockets != null) {
      try {
        return CompletableFuture.completedFuture(sameLoopSockets.open(target, listener));
      } catch (PortException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
    return CrossLoopSocket.open(loop, next(), target, listener, handOverDrops);
  }

  /// Opens a tunnel through an upstream proxy as [Upstream#open] does, and counts its drops in
  /// [#handOverDrops].
  public CompletionStage<TargetSocket> openUpstream(
      Upstream upstream,
      EventLoop loop,
      UdpTarget target,
      List<String> via,
      TargetListener listener) {
    return upstream.open(loop, target, via, listener, handOverDrops);
  }

  /// Opens a public UDP port on behalf of a client (bound UDP).
  ///
  /// @param loop the event loop of the request stream
  /// @return a stage that completes on `loop`, or fails with [PortException]
  public CompletionStage<PublicPort> openPublic(
      EventLoop loop, Endpoint bindAddress, PublicPort.Listener listener) {
    return LoopPort.open(
        loop, on(loop).orElseGet(this::next), bindAddress, listener, handOverDrops);
  }

  /// Returns the number of open sockets that are connected to targets.
  public int openSockets() {
    return allLoopSockets.stream().mapToInt(each -> each.sockets().open()).sum();
  }

  /// Returns the number of datagrams that were dropped while being passed between two event loops,
  /// usually because the queue was full.
  public long handOverDrops() {
    return handOverDrops.sum();
  }

  private LoopSockets next() {
    return allLoopSockets.get(
        Math.floorMod(nextLoopIndex.getAndIncrement(), allLoopSockets.size()));
  }
}
