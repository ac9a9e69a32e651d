package org.vexor.netty;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.util.concurrent.ThreadAwareExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;

/// A Netty `IoHandler` that owns and drives one [PacketEngine].
///
/// The engine is opened by the thread that constructs the event loop group, so a failure to open it
/// is thrown to that thread. The event loop takes over the engine when it first runs.
@API(status = API.Status.STABLE)
public final class PacketIoHandler implements IoHandler {
  private static final System.Logger LOG = System.getLogger(PacketIoHandler.class.getName());

  /// The pause after an engine failure, so that a persistent failure does not occupy a CPU core.
  /// Netty's own transports pause for the same time.
  private static final long FAILURE_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

  /// With [IdleMode#MODERATE], the loop sleeps after an iteration that handled at least this many
  /// datagrams and events, but fewer than [#MODERATION_MAX_WORK]. A datagram that is received and
  /// sent on counts twice.
  private static final int MODERATION_MIN_WORK = 8;

  /// After an iteration with this much work, more datagrams are probably waiting, so the loop does
  /// not sleep.
  private static final int MODERATION_MAX_WORK = 256;

  /// The shortest possible sleep; Linux adds its timer slack of 50 µs.
  private static final long MODERATION_SLEEP_NS = 1;

  private final PacketLoop loop;
  private final ThreadAwareExecutor executor;
  private final IdleMode idleMode;
  private boolean sleepBeforeNextRun;

  private PacketIoHandler(PacketEngine engine, ThreadAwareExecutor executor, IdleMode idleMode) {
    this.loop = new PacketLoop(engine, executor);
    this.executor = executor;
    this.idleMode = idleMode;
  }

  /// Returns a factory for event loops that sleep when idle.
  ///
  /// @param engines opens one engine per event loop; if it throws, for example a [PortException],
  ///   the construction of the event loop group fails
  public static IoHandlerFactory newFactory(Supplier<? extends PacketEngine> engines) {
    return newFactory(engines, IdleMode.BLOCK);
  }

  /// Returns a factory for event loops with the given idle strategy.
  ///
  /// @param engines opens one engine per event loop
  public static IoHandlerFactory newFactory(
      Supplier<? extends PacketEngine> engines, IdleMode idleMode) {
    return executor -> new PacketIoHandler(engines.get(), executor, idleMode);
  }

  /// Returns a factory for event loops that sleep when idle, each with an engine on the backend
  /// that `selection` chooses.
  ///
  /// The first loop, which gets a group's first channel, takes all selected AF_XDP queues. Further
  /// loops use kernel sockets, or fail to open if `selection` requests AF_XDP. To divide the queues
  /// among the loops, supply the engines of [PacketEngines#openGroup] to [#newFactory(Supplier)],
  /// and bind one channel per loop with SO_REUSEPORT.
  public static IoHandlerFactory newFactory(Selection selection) {
    return newFactory(() -> PacketEngines.open(selection));
  }

  @Override
  public int run(IoHandlerContext context) {
    try {
      if (sleepBeforeNextRun && context.canBlock()) {
        LockSupport.parkNanos(MODERATION_SLEEP_NS);
      }
      int handled = runOnce(context);
      if (handled == 0 && context.canBlock()) {
        idle(context);
        // A task that ended the wait runs first; the next iteration polls the engine.
        handled = context.canBlock() ? runOnce(context) : 0;
      }
      sleepBeforeNextRun =
          idleMode == IdleMode.MODERATE
              && handled >= MODERATION_MIN_WORK
              && handled < MODERATION_MAX_WORK;
      return handled;
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "the packet engine failed; the event loop continues", e);
      LockSupport.parkNanos(FAILURE_PAUSE_NS);
      return 0;
    }
  }

  private int runOnce(IoHandlerContext context) {
    if (!context.shouldReportActiveIoTime()) {
      return loop.runOnce();
    }
    long startNs = System.nanoTime();
    int handled = loop.runOnce();
    if (handled > 0) {
      context.reportActiveIoTime(System.nanoTime() - startNs);
    }
    return handled;
  }

  private void idle(IoHandlerContext context) {
    switch (idleMode) {
      case BLOCK, MODERATE -> loop.engine().await(context.delayNanos(System.nanoTime()));
      case BUSY_POLL -> Thread.onSpinWait();
    }
  }

  @Override
  public void prepareToDestroy() {
    for (PacketRegistration registration : loop.registrations()) {
      registration.handle().close();
    }
  }

  @Override
  public void destroy() {
    // Netty does not call prepareToDestroy if the loop terminates between iterations.
    prepareToDestroy();
    loop.engine().close();
  }

  @Override
  public IoRegistration register(IoHandle handle) {
    if (handle instanceof PacketHandle packetHandle) {
      return loop.register(packetHandle);
    }
    throw new IllegalArgumentException(
        handle.getClass().getName() + " is not a channel of a packet engine");
  }

  @Override
  public void wakeup() {
    if (!executor.isExecutorThread(Thread.currentThread())) {
      loop.engine().wakeup();
    }
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return PacketHandle.class.isAssignableFrom(handleType);
  }
}
