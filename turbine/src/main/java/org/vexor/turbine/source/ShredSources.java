package org.vexor.turbine.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.frame.FrameQueue;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.retransmit.Discretion;
import org.vexor.turbine.shred.ShredView;

/// All ways by which shreds come to a receiver, and what of them may leave again. The thread that
/// verifies owns it; [#standings] is for any.
public final class ShredSources {
  /// How many there may be besides turbine and repair.
  public static final int MOST = 16;

  /// Datagrams of each between two looks at what else there is to do.
  private static final int LIMIT = 64;

  private final List<ShredSource> sources;
  private final List<Standing> standings = new ArrayList<>();
  private final Discretion discretion;
  private final Optional<CopyRace> race;

  /// @param forward takes each shred that may leave this node, once: received, repaired or rebuilt
  /// @param retransmit takes rebuilt ones that may; received ones the receiver gives it itself
  public ShredSources(List<ShredSource> sources, ShredSink forward, ShredSink retransmit) {
    if (sources.size() > MOST) {
      throw new IllegalArgumentException(
          "%d shred sources, but the maximum is %d".formatted(sources.size(), MOST));
    }
    this.sources = List.copyOf(sources);
    standings.add(new Standing("turbine", 0, () -> 0));
    standings.add(new Standing("repair", 1, () -> 0));
    for (ShredSource source : sources) {
      standings.add(new Standing(source.name(), standings.size(), source::lost));
    }
    boolean isAnyHeld = sources.stream().anyMatch(ShredSource::staysHere);
    discretion = new Discretion(forward, retransmit, isAnyHeld);
    race = sources.isEmpty() ? Optional.empty() : Optional.of(new CopyRace());
  }

  /// Turbine and repair alone; nothing leaves.
  public static ShredSources none() {
    return new ShredSources(List.of(), ShredSink.NONE, ShredSink.NONE);
  }

  /// How many there are besides turbine and repair.
  public int size() {
    return sources.size();
  }

  public ShredSource source(int index) {
    return sources.get(index);
  }

  /// Gives what a source brought to a taker, the oldest first.
  ///
  /// @return how many
  public int drain(int index, FrameQueue.Taker taker) {
    return sources.get(index).drain(taker, LIMIT);
  }

  public Standing turbine() {
    return standings.get(0);
  }

  public Standing repair() {
    return standings.get(1);
  }

  /// Of a source.
  public Standing standing(int index) {
    return standings.get(2 + index);
  }

  /// Turbine's, repair's, and that of each source; empty if there are no sources, since nobody
  /// counts then.
  public List<Standing> standings() {
    return sources.isEmpty() ? List.of() : List.copyOf(standings);
  }

  /// A verified shred is about to be offered to its block.
  ///
  /// @param staysHere whether it must not be passed on
  public void offering(boolean staysHere) {
    discretion.offering(staysHere);
  }

  /// It was offered.
  public void offered(ShredView shred, ShredFate fate, Standing by, long receivedNs) {
    discretion.offered(shred, fate);
    if (race.isPresent()) {
      race.get().came(shred, by, receivedNs);
    }
  }

  /// Takes each rebuilt shred, and lets it leave if it may.
  public ShredSink rebuilt() {
    return discretion::rebuilt;
  }
}
