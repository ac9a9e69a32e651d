package org.vexor.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.base.StoredFiles;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.turbine.repair.RepairQueues;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.tvu.TvuReceiver;

/// Stores data shreds and the finalized chain.
final class LedgerService extends ReportingService implements JobService {
  private final Ledger ledger;

  /// Monitors an open ledger, and repairs its damaged blocks.
  LedgerService(
      NodeContext node, Ledger ledger, TvuReceiver receiver, Optional<RepairQueues> repair) {
    this.ledger = ledger;
    rows.add(ledger);
    node.supervisor().addDiskWorker(ledger.repairWorker(repair));
    node.supervisor().everySecond(ledger::check);
    node.supervisor().everySecond(() -> ledger.sampleHealth(receiver.finishedBlocks()));
  }

  /// Refuses to purge a ledger that is more than a tenth above the default size. That includes one
  /// that is set aside, which the start may restore.
  static void requireSizeOfLargeLedger(NodeConfig config) throws ConfigException {
    Path directory = config.ledger.filter(Files::isReadable).orElse(null);
    if (directory == null || config.isLedgerSizeSet) {
      return;
    }
    List<Long> sizes;
    try {
      sizes = ShredStore.sizesOf(directory);
    } catch (IOException e) {
      throw new ConfigException("--ledger " + StoredFiles.describe(directory, e), e);
    }
    long bytes = sizes.stream().reduce(0L, Math::max);
    if (bytes > config.ledgerBytes + config.ledgerBytes / 10) {
      long gib = Math.ceilDiv(bytes, 1L << 30);
      String alternative =
          bytes == sizes.getLast()
              ? "to %d to purge it".formatted(config.ledgerBytes >> 30)
              : "delete the other-cluster directory that holds it";
      throw new ConfigException(
          ("--ledger %s holds %d GiB, far above the default size; set --ledger-size to more than"
                  + " %d to keep it, or %s")
              .formatted(directory, gib, gib, alternative));
    }
  }

  /// Opens the configured ledger, if there is one. The supervisor closes it.
  static Optional<Ledger> open(NodeContext node) throws ConfigException {
    if (node.config.ledger.isEmpty()) {
      return Optional.empty();
    }
    Path directory = node.config.ledger.get();
    try {
      var ledger =
          new Ledger(
              directory,
              node.config.ledgerBytes,
              OptionalInt.of(node.shredVersion()),
              node.rpcClient().flatMap(rpc -> genesisHash(rpc, node)),
              node.environment()::nanoTime,
              node.environment()::currentTimeMillis);
      node.supervisor().addDiskWorker(ledger.worker());
      if (node.leaders().isEmpty()) {
        ledger.markUnverified();
      }
      return Optional.of(ledger);
    } catch (IOException e) {
      throw new ConfigException("--ledger " + StoredFiles.describe(directory, e), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--ledger " + directory + ": " + e.getMessage(), e);
    }
  }

  private static Optional<Hash> genesisHash(RpcClient rpc, NodeContext node) {
    try {
      return Optional.of(new ClusterRpc(rpc).genesisHash());
    } catch (RpcException e) {
      node.log()
          .warn("cannot compare the ledger's genesis hash with the RPC node's: " + e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public Optional<Problem> problem() {
    return ledger.problem();
  }
}
