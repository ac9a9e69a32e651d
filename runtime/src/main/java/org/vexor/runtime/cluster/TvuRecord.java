package org.vexor.runtime.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.DurableFile;
import org.vexor.base.text.UserFile;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.NodeLog;

/// Records when [SharedAddressCheck] last found no other TVU on this node's IP address, so that a
/// restarted node need not wait for peer discovery. The file is named after the contacts file, with
/// the suffix `.tvu`, and has one line: `1 IDENTITY SHRED_VERSION IP_ADDRESS UNIX_MS`.
///
/// A record counts only for the process that deletes it. One that cannot be deleted may have
/// outlived the arrival of a neighbor, and a node in a crash loop would never get to see a
/// neighbor. Not thread-safe.
final class TvuRecord implements AutoCloseable {
  private static final long MAX_AGE_MS = TimeUnit.MINUTES.toMillis(5);
  private static final long SAVE_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
  private static final long CLOSE_TIMEOUT_SECONDS = 2;
  private static final Pattern LINE = Pattern.compile("1 (\\S+ \\d+ \\S+) (\\d{1,18})\n");

  private record Entry(String key, long savedMs) {}

  private final JoinPlan plan;
  private final LongSupplier unixMs;
  private final Executor background;
  private final NodeLog log;
  private final Optional<Path> file;
  private final Optional<Entry> previous;

  /// The latest write or deletion. At most one runs at a time, which keeps them in order.
  private CompletableFuture<Void> pending = CompletableFuture.completedFuture(null);

  private OptionalLong nextSaveNs = OptionalLong.empty();
  private boolean isRevoked;
  private volatile boolean mayExist;
  private volatile boolean hasFailed;

  /// Reads and deletes the previous process's record. Without a contacts file, nothing is stored.
  ///
  /// @param background runs all later file operations
  TvuRecord(JoinPlan plan, LongSupplier unixMs, Executor background, NodeLog log) {
    this.plan = plan;
    this.unixMs = unixMs;
    this.background = background;
    this.log = log;
    file = plan.contacts().map(contacts -> Path.of(contacts + ".tvu"));
    previous = file.filter(TvuRecord::mayBeRecord).flatMap(this::take);
  }

  private static boolean mayBeRecord(Path path) {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).isRegularFile();
    } catch (IOException e) {
      return !(e instanceof NoSuchFileException);
    }
  }

  private Optional<Entry> take(Path path) {
    mayExist = true;
    Optional<String> text = read(path);
    if (!delete(path) || text.isEmpty()) {
      return Optional.empty();
    }
    Matcher line = LINE.matcher(text.get());
    if (!line.matches()) {
      log.warn("ignoring " + path + ": it is corrupt, or has an unknown version");
      return Optional.empty();
    }
    return Optional.of(new Entry(line.group(1), Long.parseLong(line.group(2))));
  }

  /// Returns empty if the file is unreadable.
  private Optional<String> read(Path path) {
    try {
      return Optional.of(UserFile.SETTINGS.read(path));
    } catch (IOException e) {
      log.warn(
          "cannot read %s: %s; this start waits for peer discovery"
              .formatted(path, UserFile.reason(e)));
      return Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.of(""); // The caller reports the file as corrupt.
    }
  }

  /// Whether this identity had the only TVU on the IP address, in this cluster, at most five
  /// minutes before the Unix time `startMs`.
  boolean wasAlone(Endpoint tvu, long startMs) {
    return previous
        .filter(entry -> entry.key().equals(key(tvu)))
        .filter(entry -> entry.savedMs() <= startMs && startMs - entry.savedMs() <= MAX_AGE_MS)
        .isPresent();
  }

  private String key(Endpoint tvu) {
    return plan.identity().publicKey()
        + " "
        + plan.shredVersion()
        + " "
        + tvu.address().getHostAddress();
  }

  /// Records that the address has no other TVU now, at most once a minute. Does not block.
  void confirm(Endpoint tvu, long nowNs) {
    if (file.isPresent() && pending.isDone() && nowNs - nextSaveNs.orElse(nowNs) >= 0) {
      postpone(nowNs);
      isRevoked = false;
      mayExist = true;
      String line = "1 " + key(tvu) + " " + unixMs.getAsLong() + "\n";
      pending = CompletableFuture.runAsync(() -> write(file.get(), line), background);
    }
  }

  /// Ignores confirmations for a minute, in which the peer table can recover from a fault.
  void postpone(long nowNs) {
    nextSaveNs = OptionalLong.of(nowNs + SAVE_INTERVAL_NS);
  }

  /// Deletes the record. Does not block; after a failure or during a write, the next call retries.
  void revoke() {
    isRevoked = true;
    if (pending.isDone() && mayExist) {
      pending = CompletableFuture.runAsync(() -> delete(file.orElseThrow()), background);
    }
  }

  private void write(Path path, String line) {
    try {
      DurableFile.replace(path, line.getBytes(US_ASCII));
      hasFailed = false;
    } catch (IOException e) {
      warn("write", path, e);
    }
  }

  private boolean delete(Path path) {
    try {
      if (Files.deleteIfExists(path)) {
        DurableFile.syncDirectory(Objects.requireNonNull(path.toAbsolutePath().getParent()));
      }
      mayExist = false;
      return true;
    } catch (IOException e) {
      warn("delete", path, e);
      return false;
    }
  }

  private void warn(String operation, Path path, IOException failure) {
    if (!hasFailed) {
      hasFailed = true;
      log.warn(
          "cannot %s %s: %s; a restart waits for peer discovery unless the directory of --contacts is writable"
              .formatted(operation, path, UserFile.reason(failure)));
    }
  }

  /// Waits for the pending file operation, and completes a revocation.
  @Override
  public void close() {
    pending.completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    if (isRevoked && mayExist) {
      boolean _ = delete(file.orElseThrow());
    }
  }
}
