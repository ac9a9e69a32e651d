package org.vexor.runtime.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ChainEntry;

final class LedgerTest {
  private long nowNs;

  @Test
  void reportsWarningsThatCoincide(@TempDir Path directory) throws Exception {
    var disk = new FaultyFileSystem();
    var ledger =
        new Ledger(
            disk.wrap(directory),
            64 << 20,
            OptionalInt.empty(),
            Optional.empty(),
            () -> 0,
            () -> 0);
    try {
      ledger.finalized(new ChainEntry.Gap(1, 2, ChainEntry.Reason.UNAVAILABLE));
      ledger.finalized(new ChainEntry.Gap(3, 4, ChainEntry.Reason.UNAVAILABLE));
      int _ = ledger.worker().agent().doWork();
      disk.inject(
          (_, _) -> {
            throw new IOException("Input/output error");
          });
      assertThrows(IOException.class, () -> ledger.content().finality().read(1));
      disk.inject(FaultyFileSystem.Fault.NONE);
      byte[] shred = new byte[ShredLayout.DATA_SHRED_BYTES];
      shred[ShredLayout.VARIANT_OFFSET] = (byte) 0x96;
      for (int i = 0; i < 20_000; i++) { // more than the recorder's queue holds
        ledger.sink().accept(shred, 0, shred.length);
      }

      ledger.check();

      String status = ledger.status().toString();
      assertTrue(status.contains("cannot read: "), status);
      assertTrue(status.contains("the disk was too slow"), status);
    } finally {
      ledger.worker().agent().onClose();
    }
  }

  @Test
  void theSizeLimitGrowsWhenDiskSpaceIsFreed(@TempDir Path directory) throws Exception {
    var disk = new FaultyFileSystem();
    disk.limitUsableSpace(100_000);
    var ledger =
        new Ledger(
            disk.wrap(directory),
            64 << 20,
            OptionalInt.empty(),
            Optional.empty(),
            () -> nowNs += 1_000_000_000,
            System::currentTimeMillis);
    try {
      assertEquals(1L << 20, ledger.status().getFirst().metrics().get("limit_bytes"));
      assertTrue(ledger.status().getFirst().reason().endsWith("limited by the disk to 1 MiB"));

      disk.limitUsableSpace(1 << 30);
      ledger.check();
      for (int slot = 1; slot <= 40; slot++) {
        store(ledger, slot, 100);
      }

      assertEquals(64L << 20, ledger.status().getFirst().metrics().get("limit_bytes"));
      assertEquals(OptionalLong.of(1), ledger.content().lowestSlotFrom(0));
    } finally {
      ledger.worker().agent().onClose();
    }
  }

  @Test
  void storingFailsOnlyAfterLastingWriteErrorsEvenIfBlocksAreRare(@TempDir Path directory)
      throws Exception {
    var disk = new FaultyFileSystem();
    var ledger =
        new Ledger(
            disk.wrap(directory),
            64 << 20,
            OptionalInt.empty(),
            Optional.empty(),
            () -> nowNs,
            () -> 0);
    try {
      runSeconds(ledger, 20);
      disk.inject(
          (_, _) -> {
            throw new IOException("No space left on device");
          });
      runSeconds(ledger, 10);
      assertEquals(Optional.empty(), ledger.problem());
      runSeconds(ledger, 15);
      String reason = ledger.problem().orElseThrow().reason();
      assertTrue(reason.matches("no block stored for .* s: .*No space left on device"), reason);
      disk.inject(FaultyFileSystem.Fault.NONE);
      runSeconds(ledger, 6);
      assertEquals(Optional.empty(), ledger.problem());
    } finally {
      ledger.worker().agent().onClose();
    }
  }

  /// Runs a node that receives a block every five seconds, and finalizes a gap in the others.
  private void runSeconds(Ledger ledger, int seconds) throws Exception {
    for (int i = 0; i < seconds; i++) {
      long second = nowNs / 1_000_000_000 + 1;
      if (second % 5 == 0) {
        store(ledger, second, 2);
      } else {
        ledger.finalized(new ChainEntry.Gap(second, second, ChainEntry.Reason.UNAVAILABLE));
        int _ = ledger.worker().agent().doWork();
      }
      nowNs += 1_000_000_000;
      ledger.sampleHealth(second / 5);
    }
  }

  private static void store(Ledger ledger, long slot, int shreds) throws Exception {
    byte[] shred = new byte[ShredLayout.DATA_SHRED_BYTES];
    shred[ShredLayout.VARIANT_OFFSET] = (byte) 0x96;
    ByteBuffer.wrap(shred).order(ByteOrder.LITTLE_ENDIAN).putLong(ShredLayout.SLOT_OFFSET, slot);
    for (int i = 0; i < shreds; i++) {
      ledger.sink().accept(shred, 0, shred.length);
    }
    int _ = ledger.worker().agent().doWork();
  }
}
