package org.vexor.node.cli;

import java.util.Optional;
import org.vexor.node.cluster.Membership;
import org.vexor.node.route.WayOut;
import org.vexor.node.run.Retransmit;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortException;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.verify.SlotLeaders;
import picocli.CommandLine.Option;

/// Whether a node passes shreds on.
final class RetransmitOptions {
  private static final long BYTES_PER_MBIT = 1_000_000 / Byte.SIZE;

  @Option(
      names = "--retransmit",
      description =
          "Retransmit shreds to this node's children in the turbine tree. Bandwidth grows with stake;"
              + " an unstaked node on a public cluster has no children (default: off)")
  private boolean retransmit;

  @Option(
      names = "--retransmit-limit",
      paramLabel = "MBIT",
      defaultValue = "500",
      description = "Retransmit rate limit in Mbit/s (default ${DEFAULT-VALUE})")
  private int mbit;

  private Optional<RetransmitQueue> queue = Optional.empty();

  /// Refuses what cannot work: the trees follow from who leads and who is there.
  void check(ClusterOptions.Setup setup, Optional<SlotLeaders> leaders) throws UserException {
    if (mbit < 1) {
      throw new UserException("--retransmit-limit " + mbit + ": it is 1 Mbit/s or more");
    }
    if (retransmit && (setup.join().isEmpty() || leaders.isEmpty())) {
      throw new UserException(
          "--retransmit: needs --entrypoint, to know who is there, and --rpc or --leader-schedule, to"
              + " know who leads");
    }
    queue = retransmit ? Optional.of(new RetransmitQueue()) : Optional.empty();
  }

  /// Where shreds go that turbine brought.
  ShredSink sink() {
    return queue.<ShredSink>map(open -> open).orElse(ShredSink.NONE);
  }

  /// Starts to pass on; none if not wanted.
  Optional<Retransmit> start(
      ClusterOptions.Setup setup,
      Optional<SlotLeaders> leaders,
      Optional<Membership> membership,
      Endpoint bound,
      WayOut way)
      throws UserException {
    if (queue.isEmpty() || membership.isEmpty() || leaders.isEmpty()) {
      return Optional.empty();
    }

    var cluster =
        new Retransmit.Cluster(
            setup.join().orElseThrow().identity(),
            bound,
            membership.get(),
            setup.epochStakes(),
            leaders.get());
    try {
      return Optional.of(
          new Retransmit(
              way.engine("retransmit", EngineOptions.DEFAULT),
              bound.withPort(0),
              cluster,
              queue.get(),
              mbit * BYTES_PER_MBIT));
    } catch (PortException e) {
      throw new UserException("no port to retransmit from: " + e.getMessage(), e);
    }
  }
}
