package org.vexor.packet.xdp.device;

import java.util.Optional;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.xdp.BindMode;
import org.vexor.linux.xdp.XdpSocket;
import org.vexor.linux.xdp.XdpSocketOptions;
import org.vexor.linux.xdp.XdpStatistics;
import org.vexor.linux.xdp.program.RedirectCredit;

/// The lifecycle of one AF_XDP socket on one queue, from opening to the reclamation of its frames.
///
/// ```
///   OPENED ──fill (engine)──▶ FILLED ──bind (control)──▶ BOUND ──giveUp (engine)──▶ GIVEN_UP
///                                └────── failure ──────────────────────────────────────┤
///                                                    reclaim (engine) ◀── CLOSED ◀── close (control)
/// ```
///
/// The [#state] determines which thread owns the session: the engine's thread in OPENED, BOUND and
/// CLOSED, and otherwise the device's control thread (or the thread that opens or closes the
/// engine). GIVEN_UP means that the engine has stopped using the socket, so that it can be closed.
public final class QueueSession {
  /// The lifecycle state.
  public enum State {
    OPENED,
    FILLED,
    BOUND,
    GIVEN_UP,
    CLOSED
  }

  /// The maximum number of packets per busy poll. It equals the kernel's default NAPI budget.
  private static final int BUSY_POLL_BUDGET = 64;

  /// An upper bound on the packets that the XDP program has redirected but that are not yet visible
  /// on the RX ring. It is twice the budget of one NAPI poll.
  static final int UNPUBLISHED = 2 * BUSY_POLL_BUDGET;

  /// What the kernel charges to the send buffer for an MTU-sized packet, including overhead.
  private static final int SEND_BUFFER_BYTES_PER_PACKET = 4096;

  /// The generation number of the XDP program that this session belongs to.
  private final int generation;

  private final XdpSocket socket;
  private final QueueRings rings;
  private final boolean isBusyPollEnabled;

  /// Whether [#kick] must always make a system call, as copy mode requires. In zero-copy mode it
  /// does so only if the TX ring's need-wakeup flag is set.
  private boolean kickAlways = true;

  /// The limit on redirected packets, which is present once the socket is bound.
  private volatile Optional<RedirectCredit> credit = Optional.empty();

  /// The number of frames that must stay with the driver; see [#reserveForHost].
  private int hostFrames;

  /// Whether the credit applies, as it does in zero-copy mode or with an overflow.
  private boolean isLimited;

  private int overflowPackets;
  private long overflowedBefore;

  private volatile State state = State.OPENED;

  private QueueSession(XdpSocket socket, PacketMemory memory, RingSizes sizes, int generation) {
    this.generation = generation;
    this.socket = socket;
    rings =
        new QueueRings(
            memory,
            socket.fill(),
            socket.receive(),
            socket.transmit(),
            socket.completion(),
            sizes.filled());
    isBusyPollEnabled = sizes.busyPollMicros() > 0;
  }

  /// Opens a socket on the queue's packet memory (UMEM), in the calling thread's network namespace.
  ///
  /// @param generation the generation number of the XDP program that the session belongs to
  /// @throws org.vexor.linux.KernelException EPERM without CAP_NET_RAW, ENOBUFS above
  ///   RLIMIT_MEMLOCK
  static QueueSession open(PacketMemory memory, RingSizes sizes, int generation) {

    var options =
        new XdpSocketOptions(
            memory.umem().frames(),
            memory.frameBytes(),
            sizes.fill(),
            sizes.transmit(),
            sizes.receive(),
            sizes.transmit());
    XdpSocket socket = XdpSocket.open(memory.umem(), options);
    try {
      if (sizes.busyPollMicros() > 0) {
        socket.preferBusyPoll(sizes.busyPollMicros(), BUSY_POLL_BUDGET);
      }
      socket.sendBuffer(sizes.transmit() * SEND_BUFFER_BYTES_PER_PACKET);
      // Kernels that do not support setting the TX budget send only 32 frames per system call. The
      // engine then calls kick() repeatedly.
      boolean _ = socket.transmitBudget(sizes.transmit());
    } catch (RuntimeException e) {
      socket.close();
      throw e;
    }
    return new QueueSession(socket, memory, sizes, generation);
  }

  /// Returns the generation of the XDP program that this session belongs to.
  public int attachment() {
    return generation;
  }

  /// Returns the state. Thread-safe.
  public State state() {
    return state;
  }

  /// Returns the rings. Only the thread that owns the session may use them.
  public QueueRings rings() {
    return rings;
  }

  /// Populates the fill ring, and moves to FILLED if the ring has enough frames. This precedes
  /// binding, because some Intel drivers mishandle an empty fill ring. Engine thread only.
  public void fill() {
    rings.refill();
    // A socket without frames would drop the packets that are redirected to it, so it stays unbound
    // until it has more than half of `hostFrames`.
    if (rings.filled() > hostFrames / 2) {
      state = State.FILLED;
    }
  }

  /// Sets the number of frames that must stay with the driver in zero-copy mode, so that it can
  /// still receive the host's other traffic.
  void reserveForHost(int frames) {
    hostFrames = frames;
  }

  /// Limits the number of packets that the XDP program redirects to this socket to the number that
  /// [#grantCredit] allows.
  ///
  /// @param maxOverflow how many further packets of a burst go to the kernel sockets
  void limitBy(RedirectCredit redirectCredit, int maxOverflow) {
    overflowPackets = maxOverflow;
    overflowedBefore = redirectCredit.overflowed();
    credit = Optional.of(redirectCredit);
    isLimited = maxOverflow > 0 || socket.zeroCopy();
    grantCredit(false);
  }

  /// Updates the number of packets that the XDP program may redirect to this socket, if that is
  /// limited. The limit ensures that the RX ring does not overflow and the driver keeps its
  /// reserved frames, even if the engine never runs again. Only the thread that owns the session
  /// may call this.
  ///
  /// @param passesAllOverflow whether the kernel sockets get every packet for which there is no
  ///   room
  public void grantCredit(boolean passesAllOverflow) {
    isLimited |= passesAllOverflow;
    if (isLimited && credit.isPresent()) {
      // Read this count before the RX ring's backlog, so that a packet that arrives between the two
      // reads makes the limit lower rather than higher.
      long redirected = credit.get().redirected();
      credit.get().grantUpTo(redirected + rings.spareCapacity(hostFrames));
      // Renewed only when the engine has caught up, so that a lasting flood is dropped cheaply.
      if (passesAllOverflow || rings.available(1) == 0) {
        credit.get().allowOverflow(passesAllOverflow ? Integer.MAX_VALUE : overflowPackets);
      }
    }
  }

  /// Binds the socket. Only the thread that owns the session may call this.
  void bind(int interfaceIndex, int queue, BindMode mode) {
    socket.bind(interfaceIndex, queue, mode);
    kickAlways = !socket.zeroCopy();
  }

  /// Moves to BOUND, which passes the session to the engine.
  void markBound() {
    state = State.BOUND;
  }

  /// Passes the session back to the control thread, which closes it. The engine must not use the
  /// rings afterwards.
  public void giveUp() {
    state = State.GIVEN_UP;
  }

  /// Closes the socket and moves to CLOSED. The engine must have stopped using the session.
  void close() {
    // The next socket of this queue may have no limit.
    credit.ifPresent(
        limit -> {
          limit.grantUpTo(-1);
          limit.allowOverflow(0);
        });
    socket.close();
    state = State.CLOSED;
  }

  /// Wakes the NIC driver if the fill ring's need-wakeup flag is set, or busy-polls the NIC if busy
  /// polling is enabled.
  ///
  /// @return 0, or `-errno`
  public int wakeReceive() {
    return isBusyPollEnabled || rings.fillNeedsWakeup() ? socket.wakeReceive() : 0;
  }

  /// Returns whether busy polling is enabled.
  public boolean isBusyPolling() {
    return isBusyPollEnabled;
  }

  /// Asks the kernel to process the TX ring.
  ///
  /// @return 0, or `-errno` as for [XdpSocket#wakeTransmit]
  public int kick() {
    return kickAlways || rings.transmitNeedsWakeup() ? socket.wakeTransmit() : 0;
  }

  /// Returns the socket's descriptor, to poll for POLLIN.
  public FileDescriptor descriptor() {
    return socket.file();
  }

  XdpSocket socket() {
    return socket;
  }

  boolean zeroCopy() {
    return socket.zeroCopy();
  }

  XdpStatistics statistics() {
    return socket.statistics();
  }

  long overflowed() {
    return credit.map(limit -> limit.overflowed() - overflowedBefore).orElse(0L);
  }
}
