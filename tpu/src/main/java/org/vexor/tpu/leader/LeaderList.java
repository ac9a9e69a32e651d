package org.vexor.tpu.leader;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.vexor.base.Shutdown;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;

/// A [LeaderFilter] that reads an allowlist or a denylist from a file, and reloads it when it
/// changes. The file has one base58 validator identity per line; `#` starts a comment. Thread-safe.
///
/// ```java
/// try (var list = LeaderList.deny(Path.of("denied.txt"), logger::log)) {
///   SendOptions options = SendOptions.DEFAULT.withLeaderFilter(list);
/// }
/// ```
///
/// A daemon thread reads the path twice a second, so renames and symbolic links need no special
/// care. A change applies once two reads agree, so that a file is not applied in the middle of a
/// write. If the file becomes missing or invalid, the last valid list stays in effect, and
/// [#problem] gives the reason. A pipe is read only once.
public final class LeaderList implements LeaderFilter, AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /// After this long without a completed read, the file system is reported as unresponsive.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private final Path file;
  private final boolean isAllowlist;
  private final BiConsumer<Level, String> log;
  private final LongSupplier clockNs;
  private final boolean isReloadable;
  private final Thread poller =
      Thread.ofPlatform().daemon().name("leader-list").unstarted(this::pollUntilClosed);
  private final LongAdder reloadFailures = new LongAdder();
  private volatile Set<Pubkey> identities;
  private volatile Optional<String> reloadFailure = Optional.empty();
  private volatile long readNs;
  private volatile boolean closed;

  // Confined to the polling thread.
  private Snapshot lastRead;
  private Snapshot applied;

  /// The result of reading the file: its text, or why it cannot be read.
  private record Snapshot(String text, Optional<String> failure) {}

  /// Reads the file, without starting the thread.
  LeaderList(Path file, boolean isAllowlist, BiConsumer<Level, String> log, LongSupplier clockNs)
      throws IOException {
    this.file = file;
    this.isAllowlist = isAllowlist;
    this.log = log;
    this.clockNs = clockNs;
    isReloadable = Files.isRegularFile(file);
    lastRead = read();
    applied = lastRead;
    try {
      identities = parse(lastRead);
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot load the " + name() + ": " + e.getMessage(), e);
    }
    readNs = clockNs.getAsLong();
  }

  /// Opens a list that allows only the leaders in `file`. An empty list allows none.
  ///
  /// @param log receives a message for each reload, each failure to reload, and an empty allowlist.
  /// @throws IOException if the file cannot be read or is invalid
  public static LeaderList allow(Path file, BiConsumer<Level, String> log) throws IOException {
    return new LeaderList(file, true, log, System::nanoTime).start();
  }

  /// Opens a list that allows all leaders except those in `file`. A blank file is invalid, because
  /// a failed download leaves one behind; to clear the list, leave a comment in it.
  ///
  /// @param log as for [#allow]
  /// @throws IOException if the file cannot be read or is invalid
  public static LeaderList deny(Path file, BiConsumer<Level, String> log) throws IOException {
    return new LeaderList(file, false, log, System::nanoTime).start();
  }

  private LeaderList start() {
    problem().ifPresent(reason -> log.accept(Level.WARNING, reason));
    if (isReloadable) {
      poller.start();
    }
    return this;
  }

  private void pollUntilClosed() {
    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    while (!closed) {
      poll();
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /// Reads the file, and applies it if it has changed and the previous read had the same result.
  void poll() {
    Snapshot previous = lastRead;
    lastRead = read();
    readNs = clockNs.getAsLong();
    if (!lastRead.equals(previous) || lastRead.equals(applied)) {
      return;
    }
    applied = lastRead;
    try {
      identities = parse(applied);
      reloadFailure = Optional.empty();
      problem()
          .ifPresentOrElse(
              reason -> log.accept(Level.WARNING, reason),
              () -> log.accept(Level.INFO, "reloaded the " + this));
    } catch (IllegalArgumentException e) {
      String reason =
          "cannot reload the " + name() + ", keeping the previous list: " + e.getMessage();
      reloadFailures.increment();
      reloadFailure = Optional.of(reason);
      log.accept(Level.WARNING, reason);
    }
  }

  private Snapshot read() {
    try {
      return new Snapshot(UserFile.SETTINGS.read(file), Optional.empty());
    } catch (IOException e) {
      return new Snapshot("", Optional.of(UserFile.reason(e)));
    } catch (IllegalArgumentException e) {
      return new Snapshot("", Optional.of(String.valueOf(e.getMessage())));
    }
  }

  private Set<Pubkey> parse(Snapshot snapshot) {
    if (snapshot.failure().isPresent()) {
      throw new IllegalArgumentException(snapshot.failure().get());
    }
    if (!isAllowlist && snapshot.text().isBlank()) {
      throw new IllegalArgumentException(
          "the file is blank; to deny no leader, put a comment in it");
    }
    return LeaderListFormat.parse(snapshot.text());
  }

  @Override
  public boolean allows(Pubkey leader) {
    return identities.contains(leader) == isAllowlist;
  }

  /// The number of identities in the list that is in effect.
  public int size() {
    return identities.size();
  }

  /// The number of changes of the file that could not be applied.
  public long reloadFailures() {
    return reloadFailures.sum();
  }

  /// Returns why the list in effect may differ from the file, or that it allows no leader; empty if
  /// neither is the case.
  public Optional<String> problem() {
    if (isReloadable && clockNs.getAsLong() - readNs > READ_TIMEOUT.toNanos()) {
      return Optional.of(
          "the " + name() + " has not been read for " + READ_TIMEOUT.toSeconds() + " s");
    }
    return reloadFailure.or(
        () ->
            isAllowlist && identities.isEmpty()
                ? Optional.of("the " + name() + " is empty, so no leader receives transactions")
                : Optional.empty());
  }

  private String name() {
    return "leader " + (isAllowlist ? "allowlist " : "denylist ") + file;
  }

  /// Describes the list, such as `leader denylist denied.txt (2 identities)`.
  @Override
  public String toString() {
    int count = size();
    return name() + " (" + count + (count == 1 ? " identity)" : " identities)");
  }

  /// Stops reloading. The last valid list stays in effect.
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(poller);
    Shutdown.join(poller);
  }
}
