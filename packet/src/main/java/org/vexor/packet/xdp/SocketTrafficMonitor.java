package org.vexor.packet.xdp;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.Datagram;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.OptionName;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.device.OverflowBalance;
import org.vexor.packet.xdp.header.HeaderWriter;

/// Classifies the datagrams that an AF_XDP engine receives through its fallback kernel sockets, to
/// distinguish expected ones from those that AF_XDP should have received. If most datagrams bypass
/// AF_XDP, it creates a *note*, which is a message for the operator. Not thread-safe, except for
/// [#note].
final class SocketTrafficMonitor {
  /// The reason why a datagram did not arrive through AF_XDP.
  private enum Reason {
    /// The destination is not an address of the interface or of its master (bond or bridge). For
    /// example, it is an address of the loopback interface.
    ADDRESS("they are sent to addresses that %s does not have, such as %s"),
    INTERFACE("they arrive on an interface other than %s"),
    LOCAL("they come from this host"),
    TOO_LARGE("they exceed the MTU of %s or the size of an AF_XDP frame"),
    /// There is no known reason.
    NONE("the cause is unknown");

    private final String causeFormat;

    Reason(String causeFormat) {
      this.causeFormat = causeFormat;
    }
  }

  /// A second counts as faulty if AF_XDP is active on all queues and receives nothing, while at
  /// least this many datagrams arrive through kernel sockets for no known reason.
  private static final int MIN_UNEXPLAINED_PER_SECOND = 100;

  /// The minimum number of recent kernel socket datagrams for a [#note].
  private static final int MIN_DATAGRAMS_FOR_NOTE = 100;

  /// The number of consecutive faulty seconds after which a fault is reported. It is longer than a
  /// NIC reset takes.
  private static final int FAULT_SECONDS = 4;

  /// The [#note] is based on recent datagram counts, which decay at this interval: the recent
  /// kernel socket counts are halved, and the recent AF_XDP count keeps only the interval that just
  /// ended.
  private static final int DECAY_INTERVAL_SECONDS = 30;

  /// The kernel's headroom in an AF_XDP frame, and the longest headers.
  private static final int FRAME_OVERHEAD_BYTES = 256 + 18 + 60 + 8;

  private final TrafficCounters totalCounters;
  private final TrafficCounters socketCounters;
  private final QueueDrops queueDrops;
  private final Supplier<List<Note>> portNotes;
  private final int maxRedirectedBytes;
  private final long[] countsByReason = new long[Reason.values().length];

  /// For each reason, the number of datagrams that no longer count as recent. The recent count is
  /// the entry in [#countsByReason] minus this one.
  private final long[] decayedCounts = new long[Reason.values().length];

  /// The latest state of the interface. Its `carrying()` is true while AF_XDP is active.
  private DeviceState device;

  /// The number of socket datagrams with [Reason#NONE], as of the last [#tick].
  private long previousUnexplainedCount;

  /// The number of datagrams received through AF_XDP, as of the last [#tick].
  private long previousXdpCount;

  /// The number of datagrams received through AF_XDP, as of the last decay.
  private long xdpCountAtDecay;

  /// The number of datagrams received through AF_XDP between the last two decays.
  private long lastIntervalXdpCount;

  private long previousOtherArrivals;
  private volatile boolean isOverflowBlocked;

  private int faultySeconds;
  private int elapsedSeconds;

  /// The upper 64 bits of the last destination address that was counted as [Reason#ADDRESS]. The
  /// note gives that address as an example.
  private long exampleTargetHigh;

  /// The lower 64 bits of that address.
  private long exampleTargetLow;

  private volatile Optional<Note> note = Optional.empty();

  /// Creates a monitor for one engine.
  ///
  /// @param totalCounters the counters of the AF_XDP engine, which include its socket traffic
  /// @param socketCounters the counters of its socket engine
  /// @param frameBytes the size of an AF_XDP frame
  /// @param portNotes supplies the known reasons why ports get datagrams through their sockets
  SocketTrafficMonitor(
      TrafficCounters totalCounters,
      TrafficCounters socketCounters,
      QueueDrops queueDrops,
      DeviceState device,
      int frameBytes,
      Supplier<List<Note>> portNotes) {
    this.portNotes = portNotes;
    maxRedirectedBytes = frameBytes - FRAME_OVERHEAD_BYTES;
    this.totalCounters = totalCounters;
    this.socketCounters = socketCounters;
    this.queueDrops = queueDrops;
    this.device = device;
  }

  /// Sets the current device state.
  void setDevice(DeviceState newState) {
    device = newState;
  }

  /// Classifies and counts a datagram.
  ///
  /// @return whether it was sent to a local unicast address
  boolean classify(Datagram datagram) {
    // The destination address is 0 in both of its 64-bit halves if it is unknown.
    boolean hasTarget = (datagram.targetHigh() | datagram.targetLow()) != 0;
    boolean isTargetLocal =
        hasTarget && device.network().isOwn(datagram.targetHigh(), datagram.targetLow());
    Reason reason = reason(datagram, hasTarget);
    countsByReason[reason.ordinal()]++;
    if (reason == Reason.ADDRESS) {
      exampleTargetHigh = datagram.targetHigh();
      exampleTargetLow = datagram.targetLow();
    }
    return isTargetLocal;
  }

  private Reason reason(Datagram datagram, boolean hasTarget) {
    if (device.network().isOwn(datagram.sourceHigh(), datagram.sourceLow())) {
      return Reason.LOCAL;
    }
    if (datagram.interfaceIndex() != 0 && !device.isPartOf(datagram.interfaceIndex())) {
      return Reason.INTERFACE;
    }
    if (hasTarget && !device.hasAddress(datagram.targetHigh(), datagram.targetLow())) {
      return Reason.ADDRESS;
    }
    // headerBytes(false) is the size of the IPv6 and UDP headers. It is used for IPv4 too, so an
    // IPv4 datagram within 20 bytes of the MTU also counts as fragmented.
    boolean fitsMtu = datagram.length() <= device.link().mtu() - HeaderWriter.headerBytes(false);
    return fitsMtu && datagram.length() <= maxRedirectedBytes ? Reason.NONE : Reason.TOO_LARGE;
  }

  /// Updates the note and checks for a fault. Called once per second.
  ///
  /// @param overflow takes the number of packets that have reached the sockets since the last call
  /// @return true if this call completes [#FAULT_SECONDS] consecutive faulty seconds, which means
  ///   that AF_XDP receives nothing
  boolean tick(LongFunction<OverflowBalance.Settlement> overflow) {
    settleOverflow(overflow);
    long xdpCount = totalCounters.received() - socketCounters.received();
    long unexplainedCount = countsByReason[Reason.NONE.ordinal()];
    boolean isFaulty =
        device.carrying()
            && device.allQueues()
            && xdpCount == previousXdpCount
            && unexplainedCount - previousUnexplainedCount >= MIN_UNEXPLAINED_PER_SECOND;
    faultySeconds = isFaulty ? faultySeconds + 1 : 0;
    previousXdpCount = xdpCount;
    previousUnexplainedCount = unexplainedCount;
    note = buildNote(xdpCount);
    if (++elapsedSeconds % DECAY_INTERVAL_SECONDS == 0) {
      decay(xdpCount);
    }
    return faultySeconds == FAULT_SECONDS;
  }

  /// The overflow of a burst is expected, and says nothing about the usual path.
  private void settleOverflow(LongFunction<OverflowBalance.Settlement> overflow) {
    long unexplained = countsByReason[Reason.NONE.ordinal()] - previousUnexplainedCount;
    long otherArrivals =
        countsByReason[Reason.TOO_LARGE.ordinal()]
            + socketCounters.dropped(DropReason.RECEIVE_BUFFER_FULL)
            + socketCounters.dropped(DropReason.RECEIVE_TRUNCATED);
    OverflowBalance.Settlement settled =
        overflow.apply(unexplained + otherArrivals - previousOtherArrivals);
    previousOtherArrivals = otherArrivals;
    countsByReason[Reason.NONE.ordinal()] -= Math.min(unexplained, settled.arrived());

    queueDrops.add(DropReason.RECEIVE_BUFFER_FULL, settled.lost());
    if (settled.lost() + settled.arrived() > 0) {
      isOverflowBlocked = settled.lost() > 0;
    }
  }

  /// Returns a note if the latest overflow was lost. Thread-safe.
  Optional<Note> overflowNote() {
    return isOverflowBlocked
        ? Optional.of(
            new Note(
                "a burst filled an AF_XDP ring, and the rest did not reach the kernel socket",
                "open the UDP port in the host's firewall"))
        : Optional.empty();
  }

  private void decay(long xdpCount) {
    lastIntervalXdpCount = xdpCount - xdpCountAtDecay;
    xdpCountAtDecay = xdpCount;
    for (int i = 0; i < countsByReason.length; i++) {
      long recentCount = countsByReason[i] - decayedCounts[i];
      decayedCounts[i] = countsByReason[i] - recentCount / 2;
    }
  }

  /// Returns a note that names the most frequent reason, or empty. A note requires that AF_XDP is
  /// active, and that the recent kernel socket datagrams number at least [#MIN_DATAGRAMS_FOR_NOTE]
  /// and outnumber the recent AF_XDP datagrams.
  private Optional<Note> buildNote(long xdpCount) {
    Reason mostFrequentReason = Reason.NONE;
    long socketDatagrams = 0;
    for (Reason reason : Reason.values()) {
      long recentCount = recentCount(reason);
      socketDatagrams += recentCount;
      mostFrequentReason =
          recentCount > recentCount(mostFrequentReason) ? reason : mostFrequentReason;
    }
    long xdpDatagrams = xdpCount - xdpCountAtDecay + lastIntervalXdpCount;
    if (!device.carrying()
        || socketDatagrams < MIN_DATAGRAMS_FOR_NOTE
        || socketDatagrams <= xdpDatagrams) {
      return Optional.empty();
    }
    return Optional.of(
        new Note(
            ("most datagrams (%d of the last %d) arrive through kernel sockets instead of"
                    + " AF_XDP: %s")
                .formatted(
                    socketDatagrams, socketDatagrams + xdpDatagrams, cause(mostFrequentReason)),
            mostFrequentReason == Reason.INTERFACE
                ? "select that interface with " + OptionName.INTERFACE
                : "",
            true));
  }

  private String cause(Reason reason) {
    if (reason == Reason.NONE && !device.allQueues()) {
      return "they arrive on %sreceive queues that Vexor does not use (see %s)"
          .formatted(
              device.link().kind().equals("bond") && !device.isGeneric() ? "members or " : "",
              OptionName.QUEUES);
    }
    if (reason == Reason.NONE && !portNotes.get().isEmpty()) {
      return "see the note on the port";
    }
    if (reason == Reason.NONE && device.isGeneric()) {
      return "local processes or virtual machines send them, possibly with GSO, which"
          + " only the kernel can segment";
    }
    return String.format(
        Locale.ROOT,
        reason.causeFormat,
        device.link().name(),
        Endpoint.address(exampleTargetHigh, exampleTargetLow).getHostAddress());
  }

  private long recentCount(Reason reason) {
    return countsByReason[reason.ordinal()] - decayedCounts[reason.ordinal()];
  }

  /// Returns the note, as of the last [#tick], that explains to the operator why most datagrams
  /// arrive through kernel sockets although AF_XDP is active. It is empty if that is not the case,
  /// or if there is little traffic. Thread-safe.
  Optional<Note> note() {
    return note;
  }
}
