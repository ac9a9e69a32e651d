package org.vexor.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.base.internal.StoredFiles;
import org.vexor.runtime.internal.Problem;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.turbine.repair.RepairDesk;
import org.vexor.turbine.tvu.TvuReceiver;

/// Stores data shreds and the finalized chain.
final class LedgerService extends ReportingService {
  private final Ledger ledger;

  /// Monitors an open ledger, and repairs its damaged blocks.
  LedgerService(
      NodeContext node, Ledger ledger, TvuReceiver receiver, Optional<RepairDesk> repair) {
    this.ledger = ledger;
    rows.add(ledger);
    node.supervisor().addDiskWorker(ledger.repairWorker(repair));
    node.supervisor().everySecond(ledger::check);
    node.supervisor().everySecond(() -> ledger.sampleHealth(receiver.finishedBlocks()));
  }

  /// Opens the configured ledger, if there is one. The supervisor closes it.
  static Optional<Ledger> open(NodeContext node) throws ConfigException {
    if (node.config.ledger.isEmpty()) {
      return Optional.empty();
    }
    Path directory = node.config.ledger.get();
    Ledger ledger;
    try {
      ledger =
          new Ledger(
              directory,
              node.config.ledgerBytes,
              OptionalInt.of(node.shredVersion()),
              node.rpcClient().flatMap(rpc -> genesisHash(rpc, node)),
              node.environment()::nanoTime,
              node.environment()::currentTimeMillis);
    } catch (IOException e) {
      throw new ConfigException("--ledger " + StoredFiles.describe(directory, e), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--ledger " + directory + ": " + e.getMessage(), e);
    }
    node.supervisor().addDiskWorker(ledger.worker());
    return Optional.of(ledger);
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
  public Optional<String> notReadyReason() {
    return ledger.problem().map(Problem::reason);
  }
}
