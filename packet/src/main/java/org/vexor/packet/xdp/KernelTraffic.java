package org.vexor.packet.xdp;

import java.util.Locale;
import java.util.Optional;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.Datagram;
import org.vexor.packet.Endpoint;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.xdp.device.DeviceState;
import org.vexor.packet.xdp.header.HeaderWriter;

/// Classifies the datagrams that arrive through kernel sockets, to tell expected ones from those
/// that AF_XDP should have received. Not thread-safe, except for [#note].
final class KernelTraffic {
  /// The reason why a datagram did not arrive through AF_XDP.
  private enum Why {
    /// Its destination address is on the loopback, a bridge or another interface.
    ADDRESS("they are sent to addresses that %s does not have, such as %s", ""),
    INTERFACE(
        "they arrive on an interface other than %s", "select that interface with --interface"),
    LOCAL("they come from this host", ""),
    FRAGMENTS("they exceed the MTU of %s and arrive fragmented", ""),
    /// There is no known reason.
    NONE("the cause is unknown", "");

    private final String text;
    private final String remedy;

    Why(String text, String remedy) {
      this.text = text;
      this.remedy = remedy;
    }
  }

  /// This many unexplained datagrams per second, with none through AF_XDP, indicate a fault.
  private static final int MANY = 100;

  /// The number of consecutive faulty seconds before reporting, which outlasts a NIC reset.
  private static final int TICKS = 4;

  /// The half-life of the counts behind the note.
  private static final int HALF = 30;

  private final TrafficCounters all;
  private final TrafficCounters byKernel;
  private final long[] counts = new long[Why.values().length];
  private final long[] countsBefore = new long[Why.values().length];
  private DeviceState device;
  private long missedBefore;
  private long ringsBefore;
  private long ringsAtHalf;
  private long ringsRecent;
  private int ticks;
  private int seconds;
  private long sampleHigh;
  private long sampleLow;
  private volatile Optional<Note> note = Optional.empty();

  /// @param total the engine's counters
  /// @param socketCounters the counters of its socket engine
  KernelTraffic(TrafficCounters all, TrafficCounters byKernel, DeviceState device) {
    this.all = all;
    this.byKernel = byKernel;
    this.device = device;
  }

  void see(DeviceState now) {
    device = now;
  }

  /// Classifies and counts a datagram.
  ///
  /// @return whether it was sent to a local unicast address
  boolean look(Datagram datagram) {
    boolean told = (datagram.targetHigh() | datagram.targetLow()) != 0;
    boolean own = told && device.network().isOwn(datagram.targetHigh(), datagram.targetLow());
    Why why = why(datagram, told);
    counts[why.ordinal()]++;
    if (why == Why.ADDRESS) {
      sampleHigh = datagram.targetHigh();
      sampleLow = datagram.targetLow();
    }
    return own;
  }

  private Why why(Datagram datagram, boolean told) {
    if (device.network().isOwn(datagram.sourceHigh(), datagram.sourceLow())) {
      return Why.LOCAL;
    }
    if (datagram.interfaceIndex() != 0 && !device.isPartOf(datagram.interfaceIndex())) {
      return Why.INTERFACE;
    }
    if (told && !device.hasAddress(datagram.targetHigh(), datagram.targetLow())) {
      return Why.ADDRESS;
    }
    boolean fits = datagram.length() <= device.link().mtu() - HeaderWriter.headerBytes(false);
    return fits ? Why.NONE : Why.FRAGMENTS;
  }

  /// Called once per second.
  ///
  /// @return true when AF_XDP has just been found to receive nothing
  boolean tick() {
    long rings = all.received() - byKernel.received();
    long missed = counts[Why.NONE.ordinal()];
    boolean dead =
        device.carrying()
            && device.allQueues()
            && rings == ringsBefore
            && missed - missedBefore >= MANY;
    ticks = dead ? ticks + 1 : 0;
    ringsBefore = rings;
    missedBefore = missed;
    note = judge(rings);
    if (++seconds % HALF == 0) {
      forget(rings);
    }
    return ticks == TICKS;
  }

  private void forget(long rings) {
    ringsRecent = rings - ringsAtHalf;
    ringsAtHalf = rings;
    for (int i = 0; i < counts.length; i++) {
      long recent = counts[i] - countsBefore[i];
      countsBefore[i] = counts[i] - recent / 2;
    }
  }

  /// Returns a note with the main reason, if most recent datagrams arrived through kernel sockets.
  private Optional<Note> judge(long rings) {
    Why most = Why.NONE;
    long sum = 0;
    for (Why why : Why.values()) {
      long recent = recent(why);
      sum += recent;
      most = recent > recent(most) ? why : most;
    }
    long byRings = rings - ringsAtHalf + ringsRecent;
    if (!device.carrying() || sum < MANY || sum <= byRings) {
      return Optional.empty();
    }
    return Optional.of(
        new Note(
            ("most datagrams (%d of the last %d) arrive through kernel sockets instead of"
                    + " AF_XDP: %s")
                .formatted(sum, sum + byRings, cause(most)),
            most.remedy,
            true));
  }

  private String cause(Why why) {
    if (why == Why.NONE && !device.allQueues()) {
      return "they arrive on receive queues that Vexor does not use (see --queues)";
    }
    if (why == Why.NONE && device.isGeneric()) {
      return "local processes or virtual machines send them, possibly with GSO, which"
          + " only the kernel can segment";
    }
    return String.format(
        Locale.ROOT,
        why.text,
        device.link().name(),
        Endpoint.address(sampleHigh, sampleLow).getHostAddress());
  }

  private long recent(Why why) {
    return counts[why.ordinal()] - countsBefore[why.ordinal()];
  }

  /// Returns the current note for the operator. Thread-safe.
  Optional<Note> note() {
    return note;
  }
}
