package org.vexor.node.cli;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cluster.JoinPlan;
import org.vexor.node.cluster.Membership;
import org.vexor.node.finality.ChainLimits;
import org.vexor.node.route.WayOut;
import org.vexor.node.run.Ledger;
import org.vexor.node.run.Repair;
import org.vexor.node.run.RepairDuty;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.turbine.repair.RepairDesk;
import picocli.CommandLine.Option;

/// Whether a node asks others for shreds that it misses, and gives them those that it has.
final class RepairOptions {
  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--no-repair",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description =
          "do not ask other nodes for shreds that turbine did not bring; without gossip there is"
              + " nobody to ask")
  private boolean repair;

  @Option(
      names = "--no-serve-repair",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description =
          "do not give other nodes the shreds of --ledger that they ask for; that takes 12 MB/s at"
              + " most")
  private boolean serve;

  @Option(
      names = "--serve-repair-port",
      paramLabel = "PORT",
      description =
          "where they ask (default: the port after --tvu-bind's, or any if that is taken)")
  private @Nullable Integer port;

  @Option(
      names = "--backfill-slots",
      paramLabel = "SLOTS",
      defaultValue = "10000",
      description =
          "Maximum number of slots to repair after an outage, or after a restart with --ledger; older slots are reported as a gap (default ${DEFAULT-VALUE}, 35 minutes of mainnet)")
  private int backfillSlots;

  @Option(
      names = "--repair-timeout",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description =
          "How long finality waits for a block that no peer serves before it reports a gap and continues (default ${DEFAULT-VALUE} s)")
  private int timeoutSeconds;

  private final RepairDesk desk = new RepairDesk();

  /// Where missing shreds are reported, if somebody will ask for them.
  Optional<RepairDesk> desk(Optional<JoinPlan> join) {
    return repair && join.isPresent() ? Optional.of(desk) : Optional.empty();
  }

  /// Starts to ask; none if not wanted.

  Optional<Repair> start(
      Optional<JoinPlan> join, Optional<Membership> membership, Endpoint tvu, WayOut way)
      throws UserException {
    if (desk(join).isEmpty() || membership.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Repair(
              way.engine("repair", EngineOptions.DEFAULT),
              tvu.withPort(0),
              join.orElseThrow().identity(),
              desk,
              membership.get().node()::contacts));
    } catch (PortException e) {
      throw new UserException("no port for repair: " + e.getMessage(), e);
    }
  }

  /// Whether others are given what is kept.
  boolean serves(ClusterOptions.Setup setup, Optional<Ledger> ledger) {
    return serve && ledger.isPresent() && setup.join().isPresent();
  }

  /// Starts to give; none without a ledger, or without gossip, by which others learn whom to ask.
  ///
  /// @param tvu where shreds arrive
  Optional<RepairDuty> serve(
      ClusterOptions.Setup setup, Optional<Ledger> ledger, Endpoint tvu, WayOut way)
      throws UserException {
    if (port != null && (port < 1 || port > MAX_PORT)) {
      throw new UserException("--serve-repair-port " + port + ": it is 1 to " + MAX_PORT);
    }
    if (!serves(setup, ledger) || ledger.isEmpty()) {
      return Optional.empty();
    }
    int wanted = port != null ? port : (tvu.port() + 1) % MAX_PORT;
    PacketEngine engine = way.engine("serve-repair", EngineOptions.DEFAULT);
    try {
      return Optional.of(duty(engine, tvu.withPort(wanted), setup, ledger.get()));
    } catch (PortException taken) {
      if (port == null) {
        return Optional.of(duty(engine, tvu.withPort(0), setup, ledger.get()));
      }
      engine.close();
      throw new UserException("--serve-repair-port " + port + ": " + taken.getMessage(), taken);
    }
  }

  private static RepairDuty duty(
      PacketEngine engine, Endpoint bind, ClusterOptions.Setup setup, Ledger ledger) {
    return new RepairDuty(
        engine, bind, setup.join().orElseThrow().identity(), ledger, setup.stakes());
  }

  ChainLimits limits(Optional<JoinPlan> join) throws UserException {
    if (backfillSlots < ChainLimits.MIN_BACKFILL_SLOTS
        || backfillSlots > ChainLimits.MAX_BACKFILL_SLOTS) {
      throw new UserException(
          "--backfill-slots %d: must be between %d and %d"
              .formatted(
                  backfillSlots, ChainLimits.MIN_BACKFILL_SLOTS, ChainLimits.MAX_BACKFILL_SLOTS));
    }
    if (timeoutSeconds < 1) {
      throw new UserException("--repair-timeout " + timeoutSeconds + ": must be at least 1 second");
    }
    return desk(join).isEmpty()
        ? ChainLimits.WITHOUT_REPAIR
        : new ChainLimits(true, backfillSlots, Duration.ofSeconds(timeoutSeconds));
  }
}
