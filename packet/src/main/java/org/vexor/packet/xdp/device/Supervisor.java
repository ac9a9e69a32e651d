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

/// Manages AF_XDP on a device for its member engines: it attaches the program, monitors the device,
/// and rebuilds after a failure.
///
/// `lock` guards the slow operations (bind, attach, netlink dumps) of opening and closing threads
/// and of the control thread. Opening a port needs only the [RedirectRules] monitor, which is never
/// held during a slow call and is acquired after `lock`.
final class Supervisor implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Supervisor.class.getName());
  private static final long SECOND_NS = 1_000_000_000L;

  /// The polling interval during recovery. Engines also nudge the control thread.
  private static final long STEP_NS = 20_000_000L;

  /// The delay before reattaching a detached program, so that whoever detached it, and a
  /// once-per-second status poll, can see that it is gone.
  private static final long DETACHED_NS = 2 * SECOND_NS;

  private final Object work = new Object();
  private final String name;
  private final Clock clock;
  private final NetworkWatch watch;
  private final Judge judge;
  private final Neighbourhood neighbourhood = new Neighbourhood();
  private final Plans plans;
  private final boolean aboveOthers;
  private final String driver;
  private final QueueCount queueCount = new QueueCount();
  private int queues;
  private volatile int bindable;
  private volatile List<Note> notes = List.of();
  private final List<Member> members = new ArrayList<>();
  private final Takings takings = new Takings(this::state);
  private final Backoff backoff = new Backoff();
  private final Proof proof = new Proof();
  private Optional<Attachment> attachment = Optional.empty();

  /// The attachment that is being built during recovery.
  private Optional<Attachment> next = Optional.empty();

  private int attachments;
  private long ticked = System.nanoTime();
  private final AtomicLong ticks = new AtomicLong();
  private volatile DeviceState state;

  /// Inspects the interface, without attaching anything.
  ///
  /// @throws PortException if the interface does not exist
  Supervisor(String name, DeviceMode mode, int confirmSeconds, Clock clock) {
    this.name = name;
    this.clock = clock;
    judge = new Judge(name, confirmSeconds);
    watch = new NetworkWatch(name, this::look);
    try {
      NetworkSnapshot network = watch.network();
      Link link = Admission.usable(name, network.link(name));
      driver = ModePolicy.driver(link.name());
      queues = queueCount.of(link);
      aboveOthers = ModePolicy.isAboveOthers(link, driver, network.links());
      plans = new Plans(ModePolicy.plans(mode, driver, link.index(), aboveOthers));
      state =
          new DeviceState(
              0, network, link, 0, false, false, mode.label(), clock.instant(), "not attached", "");
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /// Returns the number of receive queues that can have a socket. Thread-safe.
  int queues() {
    return bindable;
  }

  void start() {
    watch.start();
  }

  DeviceState state() {
    return state;
  }

  long ticks() {
    return ticks.get();
  }

  String driver() {
    return driver;
  }

  /// Returns notes about the current mode. Thread-safe.
  List<Note> notes() {
    return notes;
  }

  void nudge() {
    watch.nudge();
  }

  void confirm() {
    judge.confirm();
    watch.nudge();
  }

  void suspect(String why) {
    judge.suspect(why);
    watch.nudge();
  }

  /// See [ReceiveWatchdog#missing].
  void missing(String what) {
    proof.missing(what);
  }

  void inUse(long[] hops, int count) {
    neighbourhood.inUse(hops, count);
  }

  Takings takings() {
    return takings;
  }

  /// @throws KernelException if a socket or the program cannot be set up; nothing stays open then
  void add(Member member) {
    synchronized (work) {
      Admission.check(state.link(), members, member);
      if (attachment.isPresent()) {
        Sessions.start(member, attachment.get());
      } else if (members.isEmpty()) {
        attachFirst(member);
      } else {
        throw new PortException(
            "AF_XDP on " + name + " not opened: " + state.outcome(), state.remedy());
      }
      members.add(member);
      Trouble trouble = judge.look(state.network(), queues, attachment);
      if (trouble.kind() == Trouble.Kind.PAUSED) {
        pause(trouble);
      }
      countQueues();
    }
  }

  private void attachFirst(Member member) {
    while (true) {
      Attachment made = load(state.link(), member);
      try {
        Sessions.start(member, made);
        try {
          made.attach();
        } catch (RuntimeException e) {
          Sessions.stop(member, made);
          throw e;
        }
      } catch (KernelException e) {
        made.close();
        if (plans.fallBack(e)) {
          continue;
        }
        throw e;
      } catch (RuntimeException e) {
        made.close();
        throw e;
      }
      carry(made);
      return;
    }
  }

  private Attachment load(Link link, Member member) {
    queues = queueCount.of(link);
    int maxFrameBytes = member.queues().getFirst().maxFrameBytes();
    return Attachment.load(++attachments, link, queues, maxFrameBytes, plans.current(), driver);
  }

  private void carry(Attachment made) {
    if (attachment.isEmpty()) {
      queues = queueCount.of(state.link());
      made.growTo(queues);
    }
    attachment = Optional.of(made);
    countQueues();
    takings.use(Optional.of(made.filter()));
    notes = ModeNotes.of(plans, state.link(), driver, aboveOthers);
    publish(state.carriedBy(made, clock.instant()));
    LOG.log(Level.INFO, "AF_XDP in use on {0}: {1}, driver={2}", name, state.mode(), driver);
  }

  /// Removes the member with these queues.
  ///
  /// @return whether it was the last member
  boolean remove(List<XdpQueue> queues) {
    synchronized (work) {
      attachment.ifPresent(made -> made.reportDrops(members));
      members.removeIf(member -> member.queues().equals(queues));
      if (members.isEmpty()) {
        attachment.ifPresent(Attachment::detach);
      }
      Sessions.stop(queues, attachment);
      if (members.isEmpty()) {
        drop();
      }
      countQueues();
      return members.isEmpty();
    }
  }

  private void countQueues() {
    bindable = attachment.map(Attachment::bindableQueues).orElse(queues);
    int ours = members.stream().mapToInt(member -> member.among(bindable).size()).sum();
    publish(state.withAllQueues(ours == queues));
  }

  private void drop() {
    attachment.ifPresent(made -> made.reportDrops(members));
    takings.use(Optional.empty());
    attachment.ifPresent(Attachment::close);
    attachment = Optional.empty();
    next.ifPresent(Attachment::close);
    next = Optional.empty();
  }

  /// Runs on the control thread after a network change, a nudge or a timeout.
  ///
  /// @return the delay in nanoseconds until the next run
  private long look() {
    synchronized (work) {
      if (members.isEmpty()) {
        return SECOND_NS;
      }
      tick();
      notice();
      Sessions.closeOld(members, state.attachment());
      Trouble trouble = judge.look(state.network(), queues, attachment);
      switch (trouble.kind()) {
        case NONE -> progress();
        case PAUSED -> pause(trouble);
        case DETACHED -> attachAgain(trouble);
        case LOST, ENDED -> lose(trouble);
      }
      return switch (trouble.kind()) {
        case PAUSED, LOST, ENDED -> SECOND_NS;
        case NONE, DETACHED ->
            state.carrying() ? SECOND_NS : Math.clamp(backoff.untilDueNs(), STEP_NS, SECOND_NS);
      };
    }
  }

  private void tick() {
    long now = System.nanoTime();
    if (now - ticked >= SECOND_NS) {
      ticked = now;
      long second = ticks.incrementAndGet();
      members.forEach(member -> member.among(queues).forEach(XdpQueue::sample));
      attachment.ifPresent(made -> made.reportDrops(members));
      neighbourhood.refresh(state.link().index(), second);
      takings.lookForOthers();
      int inUse = queueCount.of(state.link());
      if (inUse != queues) {
        queues = inUse;
        countQueues();
      }
      if (attachment.isPresent() && state.carrying()) {
        proof.tick(attachment.get(), members).ifPresent(this::doubt);
      }
    }
  }

  /// Handles a receive failure. An attachment that worked before is rebuilt. One that never worked
  /// falls back to the next mode, and finally to kernel sockets for good.
  private void doubt(Proof.Disproof found) {
    if (found.heard() || plans.lesser(found.what())) {
      judge.suspect(found.what());
    } else {
      judge.end(found.what());
    }
  }

  private void notice() {
    if (watch.takeChanged()) {
      NetworkSnapshot network = watch.network();
      publish(state.seen(network, network.link(name).orElse(state.link())));
      takings.show();
    }
  }

  /// Advances recovery by one step while the device is healthy.
  private void progress() {
    try {
      if (attachment.isPresent()) {
        boolean _ = Sessions.advance(members, attachment.get());
        if (!state.carrying()) {
          carry(attachment.get());
        }
      } else if (backoff.isDue()) {
        rebuild();
      }
    } catch (KernelException e) {
      failed(e);
    }
  }

  private void pause(Trouble trouble) {
    if (!state.says(trouble)) {
      publish(state.paused(trouble, clock.instant()));
      LOG.log(Level.WARNING, trouble.text(name));
    }
  }

  private void attachAgain(Trouble trouble) {
    Trouble now = trouble;
    if (state.carrying()) {
      backoff.hold(DETACHED_NS);
    }
    if (backoff.isDue()) {
      try {
        attachment.orElseThrow().attach();
        carry(attachment.orElseThrow());
        return;
      } catch (KernelException e) {
        now = Trouble.refused(Trouble.Kind.DETACHED, e);
        backoff.failed();
      }
    }
    pause(now);
  }

  private void lose(Trouble trouble) {
    boolean had = attachment.isPresent() || next.isPresent();
    drop();
    if (had || !state.says(trouble)) {
      publish(state.lost(0, trouble, clock.instant()));
      LOG.log(Level.WARNING, trouble.text(name));
      if (trouble.kind() == Trouble.Kind.LOST) {
        backoff.failed();
      }
    }
  }

  /// Performs the control thread's next step of a rebuild. The engines perform theirs in between.
  private void rebuild() {
    if (next.isEmpty()) {
      next = Optional.of(load(state.link(), members.getFirst()));
      countQueues();
      // Publish the generation before its sessions exist, so that engines do not treat them as
      // stale.
      publish(state.lost(next.get().number(), Trouble.now(state), state.since()));
    }
    Attachment made = next.get();
    if (Sessions.advance(members, made)) {
      made.attach();
      next = Optional.empty();
      carry(made);
    }
  }

  private void failed(KernelException refusal) {
    boolean _ = plans.fallBack(refusal);
    drop();
    Trouble trouble = Trouble.refused(Trouble.Kind.LOST, refusal);
    boolean told = state.says(trouble);
    publish(state.lost(0, trouble, state.since()));
    if (!told) {
      LOG.log(Level.WARNING, trouble.text(name));
    }
    backoff.failed();
  }

  private void publish(DeviceState fresh) {
    state = fresh;

    members.forEach(member -> member.wake().run());
  }

  @Override
  public void close() {
    watch.close();
    neighbourhood.close();
    queueCount.close();
  }
}
