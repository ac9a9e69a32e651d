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

/// Stores data shreds and the finalized chain.
final class LedgerService extends ReportingService {
  private final Path directory;
  private volatile Optional<Ledger> opened = Optional.empty();

  LedgerService(Path directory) {
    this.directory = directory;
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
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
    node.ledger = Optional.of(ledger);
    node.supervisor().add(ledger.worker());
    node.subscriptions().shreds(ledger.sink());
    node.subscriptions().chain(ledger::finalized);
    node.subscriptions().backPressure(ledger::isCongested);
    rows.add(ledger);
    node.supervisor().everySecond(ledger::check);
    node.supervisor().everySecond(() -> ledger.sampleHealth(node.receiver().finishedBlocks()));
    opened = node.ledger;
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
  public void start(NodeContext node) {
    opened.ifPresent(ledger -> node.supervisor().add(ledger.repairWorker(node.repair)));
  }

  @Override
  public Optional<String> notReadyReason() {
    return opened.flatMap(Ledger::problem).map(Problem::reason);
  }
}
