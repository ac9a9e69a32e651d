package org.vexor.runtime.cluster;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.vexor.base.Metrics;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.Row;
import org.vexor.solana.Epochs;

/// Detects the cluster's consensus protocol from the RPC node, or else from received blocks. One
/// thread calls [#tick]; reads are thread-safe.
public final class ConsensusMonitor implements ComponentSource {
  private final Optional<EpochFollower> follower;
  private final LongSupplier newestAlpenglow;
  private final LongSupplier blocks;
  private final NodeLog log;
  private String lastLogged = "";
  private volatile OptionalLong firstAlpenglowSlot = OptionalLong.empty();

  /// Creates a watch.
  ///
  /// @param follower empty without an RPC node
  /// @param newestAlpenglow the slot of the newest complete Alpenglow block; negative before the
  ///   first
  /// @param blocks the number of complete blocks
  /// @param log receives a line when the protocol is detected or changes
  public ConsensusMonitor(
      Optional<EpochFollower> follower,
      LongSupplier newestAlpenglow,
      LongSupplier blocks,
      NodeLog log) {
    this.follower = follower;
    this.newestAlpenglow = newestAlpenglow;
    this.blocks = blocks;
    this.log = log.named("consensus");
  }

  /// Updates the detection and logs changes. Call about once a second.
  public void tick() {
    long newest = newestAlpenglow.getAsLong();
    if (firstAlpenglowSlot.isEmpty() && newest >= 0) {
      firstAlpenglowSlot = OptionalLong.of(newest);
    }
    String now = describe();
    if (!now.equals(lastLogged) && !(consensus() instanceof Consensus.Unknown)) {
      log.info("consensus: " + now);
      lastLogged = now;
    }
  }

  /// The detected protocol. Alpenglow blocks take precedence over an RPC node that lags or lacks
  /// the method.
  public Consensus consensus() {
    Consensus reported = reported();
    if (reported instanceof Consensus.Alpenglow) {
      return reported;
    }
    if (firstAlpenglowSlot.isPresent()) {
      return new Consensus.Alpenglow(firstAlpenglowSlot.getAsLong());
    }
    // Two blocks are required, because the newest may not have been classified yet.
    return blocks.getAsLong() > 1 ? new Consensus.Tower() : reported;
  }

  private Consensus reported() {
    return follower
        .map(known -> known.clusterParameters().consensus())
        .orElseGet(() -> new Consensus.Unknown());
  }

  /// Whether the whole current epoch runs Alpenglow, so that gossip carries no votes.
  public boolean isAlpenglowEpoch() {
    long slot =
        Math.max(
            newestAlpenglow.getAsLong(),
            follower.map(known -> known.latestPoll().slot()).orElse(0L));
    return consensus()
        .isAlpenglowEpoch(slot, follower.map(EpochFollower::epochs).orElse(Epochs.PUBLIC_CLUSTERS));
  }

  private String describe() {
    return switch (consensus()) {
      case Consensus.Unknown _ -> "not known yet";
      case Consensus.Tower _ -> "Tower";
      case Consensus.Alpenglow(long since) -> {
        if (!(reported() instanceof Consensus.Alpenglow)) {
          yield "Alpenglow, detected from blocks";
        }
        yield since == 0 ? "Alpenglow from the first slot" : "Alpenglow since slot " + since;
      }
    };
  }

  @Override
  public List<ComponentStatus> status() {
    boolean isKnown = !(consensus() instanceof Consensus.Unknown);
    OptionalLong slotMs =
        follower.map(known -> known.clusterParameters().slotMs()).orElseGet(OptionalLong::empty);
    var metrics = new Metrics();
    if (consensus() instanceof Consensus.Alpenglow(long since)) {
      metrics.gauge("alpenglow_since_slot", "First slot of Alpenglow consensus", since);
    }
    slotMs.ifPresent(ms -> metrics.gauge("slot_ms", "Slot duration", ms));
    Row row =
        Row.named("Consensus")
            .reason(describe())
            .measured(slotMs.isPresent() ? "slots of " + slotMs.getAsLong() + " ms" : "", metrics);
    return (isKnown ? row : row.state(State.OFF, "wait for a block, or set --rpc URL")).toList();
  }
}
