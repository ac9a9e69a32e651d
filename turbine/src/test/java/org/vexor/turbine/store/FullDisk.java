package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// A process that writes several times the size of its disk, then finds no space at all, and
/// recovers.
final class FullDisk {
  /// Leaves less than one segment.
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
    long before = recorder.stored();
    long dropped = recorder.dropped();
    while (recorder.stored() < 3_000 && recorder.dropped() == dropped) {
      store(recorder, ++slot, nowNs);
    }
    recorder.onClose();
    System.out.println(
        "goes on: "
            + (recorder.trouble().isEmpty()
                && recorder.stored() > before
                && recorder.dropped() == dropped));
    StoreContent.Check check = StoreContent.open(directory).verify();
    System.out.println(
        "newest kept: "
            + (StoreContent.open(directory).shreds(slot) == EndlessWriter.shreds(slot))
            + check.faults());
  }

  private static void store(StoreRecorder recorder, long slot, long[] nowNs) {
    for (int i = 0; i < EndlessWriter.shreds(slot); i++) {
      byte[] shred = EndlessWriter.shred(slot, i);
      recorder.accept(shred, 0, shred.length);
    }
    int _ = recorder.doWork();
    nowNs[0] += TimeUnit.MILLISECONDS.toNanos(50);
  }
}
