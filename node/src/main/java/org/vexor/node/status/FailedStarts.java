package org.vexor.node.status;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.vexor.base.StoredFiles;
import org.vexor.base.text.Environment;
import org.vexor.base.text.UserFile;
import org.vexor.packet.PortException;
import org.vexor.packet.xdp.link.ProcessGuard;
import org.vexor.packet.xdp.link.ResetGuard;

/// Keeps a service that is restarted in a loop from resetting its NIC at every start. A file counts
/// the resets by consecutive starts, and an orderly exit empties it. A second file marks a faulty
/// link. Thread-safe.
public final class FailedStarts implements ResetGuard {
  private static final System.Logger LOG = System.getLogger(FailedStarts.class.getName());
  private static final int MAX_RESETS = 3;

  /// Starts that are further apart are not consecutive.
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(10);

  private final StatusDirectory directory;

  /// The counts that this process has used.
  private final Set<Path> files = ConcurrentHashMap.newKeySet();

  FailedStarts(StatusDirectory directory) {
    this.directory = directory;
  }

  /// Guards this process, with files in the state directory of its systemd unit, or else in its
  /// user's runtime directory.
  ///
  /// @param hasFailed whether the process exits because of a failure
  public static void install(BooleanSupplier hasFailed) {
    String unitDirectory =
        Environment.PROCESS.getOrDefault("STATE_DIRECTORY", "").split(":", -1)[0];
    var guard =
        new FailedStarts(
            unitDirectory.isEmpty()
                ? StatusDirectory.ofThisUser()
                : new StatusDirectory(Path.of(unitDirectory, "xdp")));
    ProcessGuard.install(guard);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  if (!guard.files.isEmpty() && !hasFailed.getAsBoolean()) {
                    guard.clear();
                  }
                }));
  }

  @Override
  public void check(String name) {
    if (hasReset(name) && addResets(name, 0) >= MAX_RESETS) {
      throw new PortException(
          "%s starts in a row have reset the link of %s and then failed"
              .formatted(MAX_RESETS, name),
          "correct that failure, delete " + file(name) + " and restart");
    }
  }

  @Override
  public void onReset(String name) {
    long _ = addResets(name, 1);
  }

  @Override
  public void setFaulty(String name, boolean isFaulty) {
    Path marker = faultMarker(name);
    try {
      if (isFaulty) {
        Files.write(marker, new byte[0]);
      } else {
        Files.deleteIfExists(marker);
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot update " + marker + ": " + UserFile.reason(e));
    }
  }

  @Override
  public boolean isFaulty(String name) {
    return Files.isRegularFile(faultMarker(name));
  }

  private Path faultMarker(String name) {
    return directory.path().resolve(name + ".down");
  }

  @Override
  public boolean hasReset(String name) {
    return Files.isRegularFile(file(name));
  }

  private Path file(String name) {
    return directory.path().resolve(name + ".resets");
  }

  /// Records a start, and returns the number of resets, which is the size of the file.
  private long addResets(String name, int count) {
    Path file = file(name);
    try {
      directory.createIfMissing();
      boolean isConsecutive =
          StoredFiles.exists(file)
              && Files.getLastModifiedTime(file)
                  .toInstant()
                  .plus(MAX_INTERVAL)
                  .isAfter(Instant.now());
      int resets = Math.clamp(isConsecutive ? Files.size(file) + count : count, 0, MAX_RESETS);
      try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
        sparse.setLength(resets); // also works on a full disk
      }
      files.add(file);
      return resets;
    } catch (IOException | StatusException e) {
      LOG.log(Level.WARNING, "cannot count link resets in " + file + ": " + e.getMessage());
      return 0;
    }
  }

  /// Records that this start has not failed.
  void clear() {
    for (Path file : files) {
      try {
        Files.write(file, new byte[0]);
      } catch (IOException e) {
        LOG.log(Level.WARNING, "cannot clear " + file + ": " + UserFile.reason(e));
      }
    }
  }
}
