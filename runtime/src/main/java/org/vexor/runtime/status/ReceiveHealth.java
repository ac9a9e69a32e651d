package org.vexor.runtime.status;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.packet.DropReason;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.TvuReceiver;

/// Why a receiver that runs gets no shreds: judged by what was counted since it got the last one.
///
/// One thread calls [#tick], once a second; the rest is for any.
public final class ReceiveHealth {
  /// What keeps shreds away, as far as it can be seen from here.
  ///
  /// @param why with the values that tell
  /// @param action what to look at or change
  public record Trouble(String why, String action) {}

  /// How a node that joined a cluster is known there.
  public interface Company {
    /// Nodes that gossip knows.
    int peers();

    /// Where others were told to send shreds.
    String address();

    /// Another node that tells the same address as its own.
    Optional<String> twin();

    /// Called on every tick with whether valid shreds have stopped arriving.
    default void silent(boolean isSilent) {}

    /// A known reason for peers to ignore this node.
    default Optional<Trouble> diagnosis() {
      return Optional.empty();
    }
  }

  private static final long SECOND_NS = 1_000_000_000L;

  /// What came was of no use: so long, and so many.
  private static final long USELESS_NS = 5 * SECOND_NS;

  private static final int MANY = 8;

  /// Nothing came at all. A cluster takes some seconds to hear of a node.
  private static final long SILENT_NS = 30 * SECOND_NS;

  private final TvuReceiver receiver;
  private final LongSupplier clockNs;
  private volatile Optional<Company> company = Optional.empty();
  private volatile Optional<Trouble> trouble = Optional.empty();
  private long goodNs;
  private long good;
  private long datagrams;
  private Map<String, Long> drops = Map.of();

  /// @param clockNs monotonic nanoseconds
  public ReceiveHealth(TvuReceiver receiver, LongSupplier clockNs) {
    this.receiver = receiver;
    this.clockNs = clockNs;
    goodNs = clockNs.getAsLong();
  }

  /// The node has joined a cluster.
  public void joined(Company others) {
    company = Optional.of(others);
  }

  /// What is the matter; empty while shreds come, or nothing can be said yet.
  public Optional<Trouble> trouble() {
    return trouble;
  }

  /// Looks at the counters.
  public void tick() {
    IntakeCounters counters = receiver.counters();
    long nowNs = clockNs.getAsLong();
    long goodNow = counters.kept() + counters.duplicates() + counters.surplus();
    company.ifPresent(joined -> joined.silent(goodNow <= good && nowNs - goodNs >= USELESS_NS));
    if (goodNow > good) {
      good = goodNow;
      goodNs = nowNs;
      datagrams = counters.datagrams();
      drops = counters.drops();
      trouble = Optional.empty();
      return;
    }
    long came = counters.datagrams() - datagrams;
    if (came >= MANY && nowNs - goodNs >= USELESS_NS) {
      trouble = Optional.of(useless(came, counters.drops()));
    } else if (came < MANY && nowNs - goodNs >= SILENT_NS) {
      trouble = Optional.of(silent((nowNs - goodNs) / SECOND_NS));
    }
  }

  private Trouble useless(long came, Map<String, Long> dropsNow) {
    var since = new HashMap<String, Long>();
    dropsNow.forEach((name, count) -> since.put(name, count - drops.getOrDefault(name, 0L)));
    String most =
        since.entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .orElse("");
    String what = "of the last %d datagrams none was of use (%s): ".formatted(came, most);
    return switch (most) {
      case "wrong_version" ->
          new Trouble(
              what + "they are shreds of another shred version than this node was given",
              "give the --shred-version of the cluster, or --entrypoint, which tells it");
      case "bad_signature", "other_root", "signature_budget" ->
          new Trouble(
              what + "none is signed by who leads its slot",
              "the schedule is another cluster's, or of another epoch: see --rpc, --leader and"
                  + " --leader-schedule");
      case "unknown_leader" ->
          new Trouble(
              what + "who leads their slots is not known",
              "see that the node of --rpc answers, and that --leader-schedule is of this epoch");
      case "slot_too_old", "slot_too_far_ahead", "parent_too_old" ->
          new Trouble(
              what + "their slots are far from those that came before",
              "if the cluster was started anew, start this node anew");
      default ->
          new Trouble(
              what + "they are no shreds of today",
              "see who else sends to port " + receiver.port().localEndpoint().port());
    };
  }

  private Trouble silent(long seconds) {
    int port = receiver.port().localEndpoint().port();
    String what = "no shred has come for %d s: ".formatted(seconds);
    long refused = receiver.engine().counters().dropped(DropReason.RECEIVE_NOT_ALLOWED);
    if (refused > 0) {
      return new Trouble(
          what + "%d datagrams came from senders that are not allowed".formatted(refused),
          "see --tvu-allow");
    }
    Optional<Company> cluster = company;
    if (cluster.isEmpty()) {
      return new Trouble(
          what + "nobody was told of this port",
          "join a cluster with --entrypoint, or have somebody send to port " + port);
    }
    Company others = cluster.get();
    Optional<Trouble> known = others.diagnosis();
    if (known.isPresent()) {
      return new Trouble(what + known.get().why(), known.get().action());
    }
    Optional<String> twin = others.twin();
    if (twin.isPresent()) {
      return new Trouble(
          what + "node " + twin.get() + " tells the same address, " + others.address(),
          "give each node a port of its own: --tvu-bind");
    }
    return others.peers() == 0
        ? new Trouble(
            what + "nobody in the cluster knows this node's address",
            "see that UDP passes both ways between the gossip port and the entrypoints")
        : new Trouble(
            String.format(
                Locale.ROOT,
                "%s%d peers were told to send to %s",
                what,
                others.peers(),
                others.address()),
            "see that this is the address that others reach, and that firewalls and routers let UDP"
                + " port "
                + port
                + " through");
  }
}
