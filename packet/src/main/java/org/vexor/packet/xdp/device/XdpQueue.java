package org.vexor.packet.xdp.device;

import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.linux.xdp.XdpStatistics;
import org.vexor.linux.xdp.program.FilterDrops;

/// A NIC receive queue that an engine uses, with its current AF_XDP socket (its [QueueSession]) and
/// cumulative statistics.
///
/// The engine reads [#session] and clears it with [#forget]. The device's control thread opens a
/// session when there is none. An [Attachment] is the loaded XDP program that a session is opened
/// for.
@API(status = API.Status.INTERNAL)
public final class XdpQueue {
  /// The headroom that the kernel reserves before each received packet.
  private static final int XDP_PACKET_HEADROOM = 256;

  private static final XdpStatistics ZERO_STATISTICS = new XdpStatistics(0, 0, 0, 0, 0, 0);

  private final int number;
  private final PacketMemory memory;
  private final RingSizes sizes;
  private volatile Optional<QueueSession> session = Optional.empty();
  private volatile XdpStatistics sampledStatistics = ZERO_STATISTICS;

  /// The sum of the final statistics of all closed sessions.
  private XdpStatistics closedSessionsTotal = ZERO_STATISTICS;

  /// The number of frames that must stay with the driver in zero-copy mode.
  private final int hostFrames;

  private volatile FilterDrops drops = FilterDrops.NONE;

  /// Creates a queue that reserves no frames for the host, as is right for copy mode.
  public XdpQueue(int number, PacketMemory memory, RingSizes sizes) {
    this(number, memory, sizes, 0);
  }

  /// Creates a queue without a session.
  ///
  /// @param number the queue ID
  /// @param hostFrames the number of frames that must stay with the driver in zero-copy mode, so
  ///   that it can still receive the host's other traffic
  public XdpQueue(int number, PacketMemory memory, RingSizes sizes, int hostFrames) {
    this.hostFrames = hostFrames;
    this.number = number;
    this.memory = memory;
    this.sizes = sizes;
  }

  /// Returns the queue ID.
  public int number() {
    return number;
  }

  /// Returns the current session. Its state determines which thread may use it.
  public Optional<QueueSession> session() {
    return session;
  }

  /// Clears a closed session after its frames have been reclaimed. Engine thread only.
  public void forget() {
    session = Optional.empty();
  }

  /// Returns the longest packet that fits in a frame.
  int maxFrameBytes() {
    return memory.frameBytes() - XDP_PACKET_HEADROOM;
  }

  boolean isInState(QueueSession.State expectedState) {
    // The field is read once, because the engine thread may clear it at any time.
    Optional<QueueSession> current = session;
    return current.isPresent() && current.get().state() == expectedState;
  }

  /// Opens a session, populates its fill ring and binds it in one step. This is for an engine that
  /// is being opened, where the calling thread acts as both the engine's thread and the control
  /// thread.
  void start(Attachment attachment, int activeQueueCount) {
    open(attachment, activeQueueCount);
    QueueSession newSession = session.orElseThrow();
    try {
      newSession.fill();
      bind(attachment);
    } catch (RuntimeException e) {
      close();
      newSession.rings().reclaim();
      forget();
      throw e;
    }
  }

  /// Opens a session, but does not bind it yet.
  ///
  /// @param activeQueueCount the number of the engine's active queues, which share its frames
  synchronized void open(Attachment attachment, int activeQueueCount) {
    RingSizes queueSizes =
        sizes.withFilled(Math.min(sizes.filled(), memory.receiveFrames() / activeQueueCount));
    QueueSession newSession = QueueSession.open(memory, queueSizes, attachment.generation());
    // Queues that became active later reduce each queue's share of the frames. If the share is no
    // larger than `hostFrames`, reserve only half of the share.
    newSession.reserveForHost(
        queueSizes.filled() > hostFrames ? hostFrames : queueSizes.filled() / 2);
    session = Optional.of(newSession);
  }

  /// Returns whether [#bind] may be called: the session that registered the packet memory (UMEM) is
  /// this queue's session, or is already bound.
  boolean mayBind(Attachment attachment) {
    Optional<QueueSession> umemOwner = memory.registeringSession(attachment.generation());
    return umemOwner.isPresent()
        && (umemOwner.equals(session) || umemOwner.get().state() == QueueSession.State.BOUND);
  }

  /// Binds the session, whose fill ring has been populated, and makes the XDP program redirect to
  /// it.
  void bind(Attachment attachment) {
    QueueSession filledSession = session.orElseThrow();
    filledSession.bind(
        attachment.interfaceIndex(),
        number,
        attachment.plan().bind(),
        memory.registeringSession(attachment.generation()).orElse(filledSession));
    attachment.setZeroCopy(filledSession.zeroCopy());
    if (filledSession.zeroCopy()) {
      filledSession.limitBy(attachment.filter().credit(number));
    }
    attachment.filter().setSocket(number, filledSession.socket());
    filledSession.markBound();
  }

  /// Returns whether the current session is bound and a packet has reached this queue: the session
  /// has received one, or the last [#sample] shows kernel drops, which include those of earlier
  /// sessions. Control thread only.
  boolean wasUsed() {
    return isInState(QueueSession.State.BOUND)
        && (session.orElseThrow().rings().wasUsed()
            || sampledStatistics.rxDropped() + sampledStatistics.rxRingFull() > 0);
  }

  /// Samples the kernel's statistics. Control thread only.
  void sample() {
    sampledStatistics = statistics();
  }

  /// Adds to the count of packets that the XDP program has dropped.
  synchronized void addDrops(FilterDrops additionalDrops) {
    drops = drops.plus(additionalDrops);
  }

  /// Returns the numbers of packets that the XDP program has dropped. They are updated about once
  /// per second. Thread-safe.
  public FilterDrops drops() {
    return drops;
  }

  /// Returns the number of packets that the XDP program dropped because their sender is not
  /// allowed. It is updated about once per second. Thread-safe.
  public long refused() {
    return drops.notAllowed();
  }

  /// Returns the kernel's statistics, as of the last sample. Thread-safe and non-blocking.
  public XdpStatistics sampled() {
    return sampledStatistics;
  }

  /// Closes the session's socket, if it is open. The engine must then reclaim the frames.
  synchronized void close() {
    Optional<QueueSession> current = session;
    if (current.isPresent() && current.get().state() != QueueSession.State.CLOSED) {
      closedSessionsTotal = sum(closedSessionsTotal, current.get().statistics());
      current.get().close();
    }
  }

  /// Returns the kernel's statistics, summed over all sessions. Thread-safe.
  public synchronized XdpStatistics statistics() {
    return session
        .filter(current -> current.state() != QueueSession.State.CLOSED)
        .map(current -> sum(closedSessionsTotal, current.statistics()))
        .orElse(closedSessionsTotal);
  }

  private static XdpStatistics sum(XdpStatistics a, XdpStatistics b) {
    return new XdpStatistics(
        a.rxDropped() + b.rxDropped(),
        a.rxInvalidDescriptors() + b.rxInvalidDescriptors(),
        a.txInvalidDescriptors() + b.txInvalidDescriptors(),
        a.rxRingFull() + b.rxRingFull(),
        a.fillRingEmpty() + b.fillRingEmpty(),
        a.txRingEmpty() + b.txRingEmpty());
  }
}
