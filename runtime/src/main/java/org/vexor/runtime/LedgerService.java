package org.vexor.runtime;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.status.ConfigException;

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
              node.environment()::nanoTime,
              node.environment()::currentTimeMillis);
    } catch (IOException | IllegalArgumentException e) {
      String why =
          switch (e) {
            case FileAlreadyExistsException _ -> "not a directory";
            case AccessDeniedException _ -> "Permission denied";
            case FileSystemException failure when failure.getReason() != null ->
                failure.getReason();
            default -> e.getMessage();
          };
      throw new ConfigException("--ledger " + directory + ": " + why, e);
    }
    node.ledger = Optional.of(ledger);
    node.supervisor().add(ledger.worker());
    node.subscribe().shreds(ledger.sink());
    node.subscribe().chain(ledger::finalized);
    node.subscribe().backPressure(ledger::isCongested);
    rows.add(ledger);
    node.supervisor().everySecond(ledger::check);
    opened = node.ledger;
  }

  @Override
  public void start(NodeContext node) {
    opened.ifPresent(ledger -> node.supervisor().add(ledger.repairWorker(node.repair)));
  }

  @Override
  public Optional<String> notReadyReason() {
    return opened.flatMap(Ledger::failure);
  }
}
