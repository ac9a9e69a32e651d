package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.Endpoint;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Fixtures;

/// Tests that [TvuRecord] can still read the file that release 0.3.0 wrote.
final class TvuRecordFormatTest {
  private static final long SAVED_MS = 1_700_000_000_000L;

  @Test
  void readsVersion1(@TempDir Path directory) throws IOException {
    Fixtures.copyResource(getClass(), "contacts-6f1be7d5.tvu", directory.resolve("contacts.tvu"));
    Endpoint address = Endpoint.loopback(8001);
    var plan =
        new JoinPlan(
            Keypair.fromSeed(new byte[32]),
            77,
            address,
            address,
            List.of(),
            Optional.of(directory.resolve("contacts")));
    try (var record = new TvuRecord(plan, () -> SAVED_MS, Runnable::run, (_, _) -> {})) {
      assertTrue(record.wasAlone(address, SAVED_MS));
      assertFalse(record.wasAlone(address, SAVED_MS - 1));
    }
  }
}
