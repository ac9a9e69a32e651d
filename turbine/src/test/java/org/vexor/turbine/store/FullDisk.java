package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// A child process for tests that writes a ledger on an almost full disk until a write fails. It
/// then frees the space and writes several times the disk's size, which the ledger must handle by
/// purging old segments. It prints the results for the parent process to check.
final class FullDisk {
  /// The size of the file that fills the disk. It leaves less free space than one segment needs.
  private static final int BALLAST_BYTES = 1000 << 10;

  private FullDisk() {}

  /// Fills the disk, frees space and continues.
  ///
  /// @param args a directory on a file system of 1 MiB
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    Path ballast = directory.resolve("ballast");
    Files.write(ballast, new byte[BALLAST_BYTES]);
    long[] nowNs = {0};
    StoreRecorder recorder =
        new StoreRecorder(
            ShredStore.open(directory, EndlessWriter.OPTIONS), () -> nowNs[0], () -> nowNs[0]);
    long slot = 100;
    while (recorder.trouble().isEmpty()) {
      store(recorder, slot++, nowNs);
    }
    System.out.println(recorder.trouble());
    Files.delete(ballast);
    nowNs[0] += TimeUnit.SECONDS.toNanos(2);
    long storedBefore = recorder.stored();
    long droppedBefore = recorder.dropped();
    while (recorder.stored() < 3_000 && recorder.dropped() == droppedBefore) {
      store(recorder, ++slot, nowNs);
    }
    recorder.onClose();
    System.out.println(
        "goes on: "
            + (recorder.trouble().isEmpty()
                && recorder.stored() > storedBefore
                && recorder.dropped() == droppedBefore));
    StoreContent.Check check = StoreContent.open(directory).verify();
    System.out.println(
        "newest kept: "
            + (StoreContent.open(directory).shredCount(slot) == EndlessWriter.shredCount(slot))
            + check.faults());
  }

  private static void store(StoreRecorder recorder, long slot, long[] nowNs) {
    for (int i = 0; i < EndlessWriter.shredCount(slot); i++) {
      byte[] shred = EndlessWriter.shred(slot, i);
      recorder.accept(shred, 0, shred.length);
    }
    int _ = recorder.doWork();
    nowNs[0] += TimeUnit.MILLISECONDS.toNanos(50);
  }
}
