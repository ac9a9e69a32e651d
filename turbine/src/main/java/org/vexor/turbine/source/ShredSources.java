package org.vexor.turbine.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.frame.FrameQueue;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.retransmit.Discretion;
import org.vexor.turbine.shred.ShredView;

/// A receiver's shred sources, with their statistics and forwarding policy. Used by the verifying
/// thread; [#standings] is thread-safe.
public final class ShredSources {
  /// The maximum number of additional sources.
  public static final int MOST = 16;

  /// The maximum number of datagrams per source and duty cycle.
  private static final int DRAIN_LIMIT = 64;

  private final List<ShredSource> sources;
  private final List<Standing> standings = new ArrayList<>();
  private final Discretion discretion;
  private final Optional<FirstArrivals> arrivals;

  /// @param forward receives each received, repaired or recovered shred that may be forwarded, once
  /// @param retransmit receives the recovered shreds that may be forwarded; the receiver passes it
  ///   the received ones directly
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
    boolean hasPrivateSource = sources.stream().anyMatch(ShredSource::staysHere);
    discretion = new Discretion(forward, retransmit, hasPrivateSource);
    arrivals = sources.isEmpty() ? Optional.empty() : Optional.of(new FirstArrivals());
  }

  /// Returns an instance without additional sources or forwarding.
  public static ShredSources none() {
    return new ShredSources(List.of(), ShredSink.NONE, ShredSink.NONE);
  }

  /// Returns the number of additional sources.
  public int size() {
    return sources.size();
  }

  public ShredSource source(int index) {
    return sources.get(index);
  }

  /// Passes the queued datagrams of an additional source to `taker`, in order.
  ///
  /// @return their number
  public int drain(int index, FrameQueue.Taker taker) {
    return sources.get(index).drain(taker, DRAIN_LIMIT);
  }

  public Standing turbine() {
    return standings.get(0);
  }

  public Standing repair() {
    return standings.get(1);
  }

  /// Returns the statistics of an additional source.
  public Standing standing(int index) {
    return standings.get(2 + index);
  }

  /// Returns the statistics of Turbine, repair and each additional source. Empty without additional
  /// sources, because nothing is tracked then.
  public List<Standing> standings() {
    return sources.isEmpty() ? List.of() : List.copyOf(standings);
  }

  /// Called before a verified shred is offered to the assembler.
  ///
  /// @param staysHere whether its source forbids forwarding
  public void offering(boolean staysHere) {
    discretion.offering(staysHere);
  }

  /// Called after the shred was offered.
  public void offered(ShredView shred, ShredFate fate, Standing by, long receivedNs) {
    discretion.offered(shred, fate);
    if (arrivals.isPresent()) {
      arrivals.get().record(shred, by, receivedNs);
    }
  }

  /// Returns the sink for recovered shreds, which forwards them if that is allowed.
  public ShredSink rebuilt() {
    return discretion::rebuilt;
  }
}
