package org.vexor.packet.xdp.device;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.PortException;
import org.vexor.packet.xdp.firewall.Firewall;

/// Manages AF_XDP on an interface for the engines that use it (its members). It attaches the XDP
/// program, monitors the interface, and recreates the program and the sockets after a failure.
///
/// `lock` guards the slow operations (bind, attach, close), which run on the control thread and on
/// the threads that open or close an engine. Opening a port needs only the lock of [RedirectRules],
/// which is never held during those operations and is always acquired after `lock`.
final class DeviceSupervisor implements AutoCloseable {
  private static final Logger LOG = System.getLogger(DeviceSupervisor.class.getName());
  private static final long SECOND_NS = 1_000_000_000L;

  /// The minimum interval between the control thread's timed runs during recovery.
  private static final long RECOVERY_POLL_NS = 20_000_000L;

  /// The delay before reattaching a detached program, so that the tool that detached it, and a
  /// once-per-second status poll, can see that it is gone.
  private static final long REATTACH_DELAY_NS = 2 * SECOND_NS;

  private static final long FIREWALL_POLL_NS = 5 * SECOND_NS;

  private final Object lock = new Object();
  private final String name;
  private final Clock clock;
  private final NetworkMonitor monitor;
  private final DeviceHealthCheck healthCheck;
  private final NeighbourRefresher neighbourRefresher = new NeighbourRefresher();
  private final ModeFallback modes;
  private final boolean isUpperDevice;
  private final String driver;
  private final QueueCount queueCounter = new QueueCount();
  private int activeQueueCount;
  private volatile int bindableQueueCount;
  private volatile List<Note> notes = List.of();
  private final List<Member> members = new ArrayList<>();
  private final RedirectRules redirectRules = new RedirectRules(this::state);
  private final Backoff backoff = new Backoff();
  private final ReceiveWatchdog watchdog = new ReceiveWatchdog();
  private volatile Optional<Attachment> attachment = Optional.empty();

  /// The XDP program that is loaded but not yet attached during recovery.
  private Optional<Attachment> pendingAttachment = Optional.empty();

  private int lastGeneration;
  private long lastTickNs = System.nanoTime();
  private long lastFirewallReadNs = System.nanoTime();
  private final AtomicLong ticks = new AtomicLong();
  private volatile DeviceState state;

  /// Inspects the interface, without attaching anything.
  ///
  /// @throws PortException if the interface does not exist
  DeviceSupervisor(String name, DeviceMode mode, int confirmSeconds, Clock clock) {
    this.name = name;
    this.clock = clock;
    healthCheck = new DeviceHealthCheck(name, confirmSeconds);
    monitor = new NetworkMonitor(name, this::supervise);
    try {
      NetworkSnapshot network = monitor.network();
      Link link = Preconditions.requireLink(name, network.link(name));
      driver = ModePolicy.driver(link.name());
      activeQueueCount = queueCounter.of(link);
      isUpperDevice = ModePolicy.isUpperDevice(link, driver, network.links());
      modes = new ModeFallback(ModePolicy.plans(mode, driver, link.index(), isUpperDevice));
      state =
          new DeviceState(
              0, network, link, 0, false, false, mode.label(), clock.instant(), "not attached", "");
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Returns the number of receive queues that can have a socket. Thread-safe.
  int bindableQueues() {
    return bindableQueueCount;
  }

  void start() {
    monitor.start();
  }

  DeviceState state() {
    return state;
  }

  /// Returns a counter that is incremented about once per second. Thread-safe.
  long ticks() {
    return ticks.get();
  }

  long overflowed() {
    return attachment.map(Attachment::overflowed).orElse(0L);
  }

  String driver() {
    return driver;
  }

  /// Returns notes about the current mode. Thread-safe.
  List<Note> notes() {
    return notes;
  }

  void wakeControlThread() {
    monitor.wakeup();
  }

  void startConfirmationTimeout() {
    healthCheck.startConfirmationTimeout();
  }

  void confirm() {
    healthCheck.confirm();
    monitor.wakeup();
  }

  /// Reports a traffic stall, so that the program and the sockets are recreated.
  void reportStall(String reason) {
    healthCheck.reportStall(reason);
    monitor.wakeup();
  }

  void reportNoXdpTraffic(String description) {
    watchdog.reportNoXdpTraffic(description);
  }

  /// Records `count` next hops, as two longs each, so that their neighbor entries are refreshed.
  void reportNextHopsInUse(long[] hops, int count) {
    neighbourRefresher.recordInUse(hops, count);
  }

  RedirectRules redirectRules() {
    return redirectRules;
  }

  /// Adds an engine and binds its queues. Attaches the program if this is the first engine.
  ///
  /// @throws KernelException if a socket or the program cannot be set up; nothing stays open then
  void add(Member member) {
    synchronized (lock) {
      Preconditions.check(state.link(), members, member);
      if (attachment.isPresent()) {
        Sessions.start(member, attachment.get());
      } else if (members.isEmpty()) {
        attachFirst(member);
      } else {
        throw new PortException(
            "AF_XDP on " + name + " not opened: " + state.outcome(), state.remedy());
      }
      members.add(member);
      DeviceProblem problem = findProblem();
      if (problem.kind() == DeviceProblem.Kind.PAUSED) {
        pause(problem);
      }
      updateQueueCoverage();
    }
  }

  private void attachFirst(Member member) {
    while (true) {
      Attachment program = load(state.link(), member);
      try {
        Sessions.start(member, program);
        try {
          program.attach();
        } catch (RuntimeException e) {
          Sessions.stop(member, program);
          throw e;
        }
      } catch (KernelException e) {
        program.close();
        if (modes.fallBack(e)) {
          continue;
        }
        throw e;
      } catch (RuntimeException e) {
        program.close();
        throw e;
      }
      activate(program);
      return;
    }
  }

  private Attachment load(Link link, Member member) {
    activeQueueCount = queueCounter.of(link);
    int maxBytes = member.queues().getFirst().maxFrameBytes();
    return Attachment.load(
        ++lastGeneration, link, activeQueueCount, maxBytes, modes.current(), driver);
  }

  private void activate(Attachment program) {
    if (attachment.isEmpty()) {
      activeQueueCount = queueCounter.of(state.link());
      program.growTo(activeQueueCount);
    }
    attachment = Optional.of(program);
    updateQueueCoverage();
    redirectRules.switchFilter(Optional.of(program.filter()));
    notes = ModeNotes.of(modes, state.link(), driver, isUpperDevice);
    publish(state.activated(program, clock.instant()));
    LOG.log(Level.INFO, "AF_XDP in use on {0}: {1}, driver={2}", name, state.mode(), driver);
  }

  /// Removes the member with these queues, and returns whether it was the last member.
  boolean remove(List<XdpQueue> queues) {
    synchronized (lock) {
      attachment.ifPresent(program -> program.reportDrops(members));
      members.removeIf(member -> member.queues().equals(queues));
      if (members.isEmpty()) {
        attachment.ifPresent(Attachment::detach);
      }
      Sessions.stop(queues, attachment);
      if (members.isEmpty()) {
        unloadProgram();
      }
      updateQueueCoverage();
      return members.isEmpty();
    }
  }

  private void updateQueueCoverage() {
    bindableQueueCount = attachment.map(Attachment::bindableQueues).orElse(activeQueueCount);
    int coveredQueueCount =
        members.stream().mapToInt(member -> member.activeQueues(bindableQueueCount).size()).sum();
    publish(state.withAllQueues(coveredQueueCount == activeQueueCount));
  }

  private void unloadProgram() {
    attachment.ifPresent(program -> program.reportDrops(members));
    redirectRules.switchFilter(Optional.empty());
    attachment.ifPresent(Attachment::close);
    attachment = Optional.empty();
    pendingAttachment.ifPresent(Attachment::close);
    pendingAttachment = Optional.empty();
  }

  /// Runs the control thread's periodic work, and returns the nanoseconds until its next run.
  private long supervise() {
    if (redirectRules.obeysFirewall()
        && System.nanoTime() - lastFirewallReadNs >= FIREWALL_POLL_NS) {
      redirectRules.obey(Firewall.read());
      lastFirewallReadNs = System.nanoTime();
    }
    synchronized (lock) {
      if (members.isEmpty()) {
        return SECOND_NS;
      }
      tick();
      applyNetworkChanges();
      Sessions.closeStale(members, state.attachment());
      DeviceProblem problem = findProblem();
      switch (problem.kind()) {
        case NONE -> advanceRecovery();
        case PAUSED -> pause(problem);
        case DETACHED -> reattach(problem);
        case LOST, ENDED -> deactivate(problem);
      }
      return switch (problem.kind()) {
        case PAUSED, LOST, ENDED -> SECOND_NS;
        case NONE, DETACHED ->
            state.carrying()
                ? SECOND_NS
                : Math.clamp(backoff.remainingDelayNs(), RECOVERY_POLL_NS, SECOND_NS);
      };
    }
  }

  /// The firewall only pauses AF_XDP, because detaching the program can reset the link.
  private DeviceProblem findProblem() {
    DeviceProblem problem = healthCheck.check(state.network(), activeQueueCount, attachment);
    return redirectRules
        .firewallRefusal()
        .filter(_ -> problem.kind() == DeviceProblem.Kind.NONE)
        .map(
            reason ->
                new DeviceProblem(DeviceProblem.Kind.PAUSED, reason.outcome(), reason.remedy()))
        .orElse(problem);
  }

  private void tick() {
    long now = System.nanoTime();
    if (now - lastTickNs >= SECOND_NS) {
      lastTickNs = now;
      long tickCount = ticks.incrementAndGet();
      members.forEach(member -> member.activeQueues(activeQueueCount).forEach(XdpQueue::sample));
      attachment.ifPresent(program -> program.reportDrops(members));
      neighbourRefresher.refresh(state.link().index(), tickCount);
      redirectRules.rescanSpecificBindings();
      int newCount = queueCounter.of(state.link());
      if (newCount != activeQueueCount) {
        activeQueueCount = newCount;
        updateQueueCoverage();
      }
      if (attachment.isPresent() && state.carrying()) {
        watchdog.tick(attachment.get(), members).ifPresent(this::onReceiveFailure);
      }
    }
  }

  /// Handles a receive failure. If the program worked before, it is recreated. Otherwise the device
  /// falls back to the next XDP mode or, if none is left, permanently to kernel sockets.
  private void onReceiveFailure(ReceiveWatchdog.Failure failure) {
    if (failure.workedBefore() || modes.downgrade(failure.description())) {
      healthCheck.reportStall(failure.description());
    } else {
      healthCheck.disable(failure.description());
    }
  }

  private void applyNetworkChanges() {
    if (monitor.takeChanged()) {
      NetworkSnapshot network = monitor.network();
      publish(state.withNetwork(network, network.link(name).orElse(state.link())));
      redirectRules.sync();
    }
  }

  /// Advances any pending recovery by one step. Called while the device is healthy.
  private void advanceRecovery() {
    try {
      if (attachment.isPresent()) {
        boolean _ = Sessions.advance(members, attachment.get());
        if (!state.carrying()) {
          activate(attachment.get());
        }
      } else if (backoff.isDue()) {
        rebuild();
      }
    } catch (KernelException e) {
      onRecoveryFailure(e);
    }
  }

  private void pause(DeviceProblem problem) {
    if (!state.reports(problem)) {
      publish(state.paused(problem, clock.instant()));
      LOG.log(Level.WARNING, problem.logMessage(name));
    }
  }

  private void reattach(DeviceProblem problem) {
    DeviceProblem currentProblem = problem;
    if (state.carrying()) {
      backoff.postpone(REATTACH_DELAY_NS);
    }
    if (backoff.isDue()) {
      try {
        attachment.orElseThrow().attach();
        activate(attachment.orElseThrow());
        return;
      } catch (KernelException e) {
        currentProblem = DeviceProblem.fromError(DeviceProblem.Kind.DETACHED, e);
        backoff.recordFailure();
      }
    }
    pause(currentProblem);
  }

  private void deactivate(DeviceProblem problem) {
    boolean hadProgram = attachment.isPresent() || pendingAttachment.isPresent();
    unloadProgram();
    if (hadProgram || !state.reports(problem)) {
      publish(state.lost(0, problem, clock.instant()));
      LOG.log(Level.WARNING, problem.logMessage(name));
      if (problem.kind() == DeviceProblem.Kind.LOST) {
        backoff.recordFailure();
      }
    }
  }

  /// Performs the control thread's next step in recreating the program and the sockets. Between
  /// these steps, the engines populate the fill rings of the new sockets.
  private void rebuild() {
    if (pendingAttachment.isEmpty()) {
      pendingAttachment = Optional.of(load(state.link(), members.getFirst()));
      updateQueueCoverage();
      // Publish the new generation number first, so that engines do not see its sockets as stale.
      publish(
          state.lost(pendingAttachment.get().generation(), DeviceProblem.of(state), state.since()));
    }
    Attachment program = pendingAttachment.get();
    if (Sessions.advance(members, program)) {
      program.attach();
      pendingAttachment = Optional.empty();
      activate(program);
    }
  }

  private void onRecoveryFailure(KernelException error) {
    boolean _ = modes.fallBack(error);
    unloadProgram();
    DeviceProblem problem = DeviceProblem.fromError(DeviceProblem.Kind.LOST, error);
    boolean alreadyReported = state.reports(problem);
    publish(state.lost(0, problem, state.since()));
    if (!alreadyReported) {
      LOG.log(Level.WARNING, problem.logMessage(name));
    }
    backoff.recordFailure();
  }

  private void publish(DeviceState newState) {
    state = newState;
    members.forEach(member -> member.wake().run());
  }

  @Override
  public void close() {
    monitor.close();
    neighbourRefresher.close();
    queueCounter.close();
  }
}
