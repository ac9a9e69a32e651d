package org.vexor.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;

/// Stores data shreds and the finalized chain.
final class LedgerService extends ReportingService {
  private final Path directory;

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
              node.environment()::nanoTime,
              node.environment()::currentTimeMillis);
    } catch (IOException | IllegalArgumentException e) {
      throw new ConfigException("--ledger " + directory + ": " + e.getMessage(), e);
    }
    node.ledger = Optional.of(ledger);
    node.supervisor().add(ledger.worker());
    node.subscribe().shreds(ledger.sink());
    node.subscribe().chain(ledger::finalized);
    node.subscribe().backPressure(ledger::isCongested);
    rows.add(ledger);
  }

  @Override
  public Optional<String> obstacle() {
    return rows.worse(ComponentStatus.State.READY);
  }
}
