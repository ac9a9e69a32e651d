package org.vexor.bench.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.vexor.turbine.shred.ShredLayout;

/// A child process that writes shreds and prints the cost, or checks for a shred after a kill.
final class StoreTrial {
  private static final int SHREDS_PER_SLOT = 1024;
  private static final int SAMPLES = 4096;
  private static final long COMMIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private StoreTrial() {}

  /// Runs the measurement.
  ///
  /// @param args `ring` or `rocksdb`, the directory and the size limit in bytes; then the number of
  ///   shreds and their rate, or `find` and the number of a shred that must be stored
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[1]);
    long startNs = System.nanoTime();
    try (StoreBackend store = StoreBackend.open(args[0], directory, Long.parseLong(args[2]))) {
      if (args[3].equals("find")) {
        long openMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        long last = Long.parseLong(args[4]);
        boolean found = store.has(last / SHREDS_PER_SLOT, Math.toIntExact(last % SHREDS_PER_SLOT));
        System.out.printf("found %b %d%n", found, openMs);
      } else {
        write(store, directory, Long.parseLong(args[3]), Long.parseLong(args[4]));
      }
    }
  }

  private static void write(StoreBackend store, Path directory, long count, long perSecond)
      throws IOException {
    byte[][] samples = new byte[SAMPLES][ShredLayout.DATA_SHRED_BYTES];
    var random = new Random(1);
    for (byte[] shred : samples) {
      random.nextBytes(shred);
    }
    Duration cpuBefore = cpu();
    long startNs = System.nanoTime();
    long nextCommitNs = startNs + COMMIT_NS;
    for (long number = 0; number < count; number++) {
      byte[] shred = samples[(int) (number % SAMPLES)].clone();
      long slot = number / SHREDS_PER_SLOT;
      int index = (int) (number % SHREDS_PER_SLOT);
      ByteBuffer.wrap(shred)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putLong(ShredLayout.SLOT_OFFSET, slot)
          .putInt(ShredLayout.INDEX_OFFSET, index);
      store.add(slot, index, shred);
      while (System.nanoTime() - nextCommitNs >= 0
          || number + 1 > (System.nanoTime() - startNs) / 1e9 * perSecond) {
        long restNs = nextCommitNs - System.nanoTime();
        if (restNs > 0) {
          LockSupport.parkNanos(restNs);
        } else {
          store.commit();
          System.out.println("safe " + number + ";");
          nextCommitNs += COMMIT_NS;
        }
      }
    }
    store.commit();
    double seconds = (System.nanoTime() - startNs) / 1e9;
    System.out.printf(
        "cost %.2f %.2f %d %d %d%n",
        seconds,
        cpu().minus(cpuBefore).toNanos() / 1e3 / count,
        readNumber(Path.of("/proc/self/status"), "VmHWM:\\s+(\\d+) kB") >> 10,
        readNumber(Path.of("/proc/self/io"), "\nwrite_bytes: (\\d+)") >> 20,
        bytes(directory) >> 20);
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static long readNumber(Path file, String pattern) throws IOException {
    var found = Pattern.compile(pattern).matcher(Files.readString(file));
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  private static long bytes(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
