package org.vexor.serve.stream;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.runtime.supervisor.Supervisor;

/// A ledger outside a node, which writes on its own thread until it is closed.
public final class RunningLedger implements AutoCloseable {
  public final Ledger ledger;
  private final Supervisor supervisor =
      new Supervisor(System::nanoTime, System.getLogger(Ledger.class.getName())::log);

  public RunningLedger(Path directory) throws IOException {
    ledger =
        new Ledger(
            directory,
            256 << 20,
            OptionalInt.empty(),
            Optional.empty(),
            System::nanoTime,
            System::currentTimeMillis);
    supervisor.add(ledger.worker());
    supervisor.start();
  }

  @Override
  public void close() {
    supervisor.close();
  }
}
