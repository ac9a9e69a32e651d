package org.vexor.runtime;

import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.status.ConfigException;

/// Checks the ranges of a configuration's values, and their combinations.
final class NodeConfigValidator {
  private NodeConfigValidator() {}

  static void validate(NodeConfig config) throws ConfigException {
    require(
        config.joinsGossip() || config.shredVersion.isPresent(),
        "no cluster specified: set --cluster NAME, --entrypoint HOST:PORT or --shred-version V");
    int version = config.shredVersion.orElse(1);
    require(
        version >= 0 && version <= 0xffff,
        "--shred-version " + version + " is not between 0 and 65535");
    require(
        version != 0 || !config.joinsGossip(),
        "--shred-version 0 cannot be used to join a cluster");
    int port = config.serveRepairPort.orElse(1);
    require(
        port >= 1 && port <= 0xffff,
        "--serve-repair-port " + port + ": must be between 1 and 65535");
    require(
        config.repair.backfillSlots() >= ChainLimits.MIN_BACKFILL_SLOTS
            && config.repair.backfillSlots() <= ChainLimits.MAX_BACKFILL_SLOTS,
        "--backfill-slots %d: must be between %d and %d"
            .formatted(
                config.repair.backfillSlots(),
                ChainLimits.MIN_BACKFILL_SLOTS,
                ChainLimits.MAX_BACKFILL_SLOTS));
    require(
        config.repair.timeout().toSeconds() >= 1, "--repair-timeout: must be at least 1 second");
    require(
        config.retransmit.isEmpty()
            || (config.joinsGossip() && (config.hasRpc() || config.leaders.isPresent())),
        "--retransmit: needs --entrypoint for the peers, and --rpc or --leader-schedule for the leaders");
    require(
        config.forward.size() <= ForwardService.MAX_TARGETS,
        "--forward: %d addresses, but the maximum is %d"
            .formatted(config.forward.size(), ForwardService.MAX_TARGETS));
    require(
        config.votor.isEmpty() || config.joinsGossip(),
        "--votor-bind needs --entrypoint HOST:PORT: the address is advertised in gossip");
    require(
        config.hasRpc() || config.leaders.isPresent() || config.allowUnverifiedShreds,
        "cannot verify shreds without a leader schedule: set --rpc, --leader-schedule or --leader,"
            + " or accept blocks from anyone with --allow-unverified-shreds");
    LedgerService.requireSizeOfLargeLedger(config);
  }

  private static void require(boolean condition, String message) throws ConfigException {
    if (!condition) {
      throw new ConfigException(message);
    }
  }
}
