package org.vexor.turbine.store;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.vexor.base.DurableFile;
import org.vexor.base.StoredFiles;

/// Sets aside the ledgers of other clusters, and restores them. The newest is in the subdirectory
/// `other-cluster`, and older ones are in `other-cluster-N`. Not thread-safe.
final class OtherClusterLedger {
  private static final System.Logger LOG = System.getLogger(OtherClusterLedger.class.getName());

  static final String DIRECTORY_NAME = "other-cluster";
  private static final String OLDER_PREFIX = DIRECTORY_NAME + "-";

  /// Exists in a subdirectory while its files are being moved back.
  private static final String RESTORE_MARKER = "restoring";

  /// The index files that describe a ledger's content, and so move with it.
  private static final List<String> INDEX_FILES =
      List.of(Checkpoint.FILE_NAME, ClusterIdentity.FILE_NAME, "segments", "repair");

  /// The other files that move with a ledger, including the state of the stream outputs.
  private static final List<String> STATE_FILES =
      List.of(UnverifiedSlots.FILE_NAME, "nats.checkpoint", "lookup-tables.cache");

  private final Path ledger;
  private long bytes;
  private long olderBytes;

  /// Whether a move has begun and not finished. The marker cannot show this, because a failed call
  /// may have deleted it.
  private boolean isMoving;

  /// Finishes a move or a restore that a crash or an I/O error has interrupted.
  OtherClusterLedger(Path ledger) throws IOException {
    this.ledger = ledger;
    long[] marker = moveMarker().read().orElse(new long[0]);
    if (marker.length > 0) {
      isMoving = true;
      moveHere(StoreContent.open(ledger), marker[0], "was partly moved aside");
    }
    for (Path directory : directories(ledger)) {
      if (StoredFiles.exists(directory.resolve(RESTORE_MARKER))) {
        finishRestore(directory);
      }
    }
    measure();
  }

  /// Returns the subdirectories that hold the ledgers of other clusters, oldest first.
  private static List<Path> directories(Path ledger) throws IOException {
    List<Path> all = StoredFiles.list(ledger, each -> numberOf(each) >= 0);
    all.sort(Comparator.comparingLong(OtherClusterLedger::numberOf));
    if (StoredFiles.isDirectory(ledger.resolve(DIRECTORY_NAME))) {
      all.add(ledger.resolve(DIRECTORY_NAME));
    }
    return all;
  }

  private static long numberOf(Path directory) {
    return FileNames.number(directory, OLDER_PREFIX, "");
  }

  private static List<Path> segments(Path directory) throws IOException {
    return StoredFiles.list(directory, each -> Segment.sequenceOf(each) >= 0);
  }

  private static long segmentBytes(Path directory) throws IOException {
    long sum = 0;
    for (Path file : segments(directory)) {
      try {
        sum += Files.size(file);
      } catch (NoSuchFileException _) {
        // A running node has purged the segment since the directory was listed.
      }
    }
    return sum;
  }

  /// Returns the size in bytes of each ledger that is set aside, oldest first, and then that of the
  /// current one. Returns an empty list if the directory does not exist.
  static List<Long> sizes(Path ledger) throws IOException {
    List<Long> sizes = new ArrayList<>();
    if (StoredFiles.isDirectory(ledger)) {
      for (Path directory : directories(ledger)) {
        sizes.add(segmentBytes(directory));
      }
      sizes.add(segmentBytes(ledger));
    }
    return sizes;
  }

  private void measure() throws IOException {
    bytes = 0;
    olderBytes = 0;
    for (Path directory : directories(ledger)) {
      long size = segmentBytes(directory);
      olderBytes = size > 0 ? bytes : olderBytes;
      bytes += size;
    }
  }

  /// Returns the marker that exists while a ledger is being moved aside. It holds the sequence
  /// number of the first segment that stays.
  private IndexFile moveMarker() {
    return new IndexFile(ledger, "moving");
  }

  /// Opens the cluster's ledger. Sets aside that of another cluster, and, if no shreds remain,
  /// restores the newest ledger that matches.
  StoreContent open(ClusterIdentity cluster) throws IOException {
    StoreContent content = StoreContent.open(ledger);
    String mismatch = cluster.findMismatch(content).orElse(null);
    if (mismatch != null) {
      moveHere(content, Long.MAX_VALUE, mismatch);
    }
    if (cluster.shredVersion().isEmpty() || content.highestSlot().isPresent()) {
      return content;
    }
    for (Path directory : directories(ledger).reversed()) {
      StoreContent other = StoreContent.open(directory);
      if (other.highestSlot().isPresent() && cluster.findMismatch(other).isEmpty()) {
        for (Path file : segments(ledger)) {
          Files.delete(file);
        }
        for (Path file : FinalityFiles.list(ledger)) {
          Files.delete(file);
        }
        for (String name : INDEX_FILES) {
          new IndexFile(ledger, name).delete();
        }
        Files.deleteIfExists(ledger.resolve(UnverifiedSlots.FILE_NAME));
        DurableFile.syncDirectory(ledger);
        DurableFile.replace(directory.resolve(RESTORE_MARKER), new byte[0]);
        finishRestore(directory);
        measure();
        return StoreContent.open(ledger);
      }
    }
    return content;
  }

  private void finishRestore(Path directory) throws IOException {
    for (Path file : FinalityFiles.list(directory)) {
      DurableFile.move(file, ledger.resolve(file.getFileName()));
    }
    moveMetadata(directory, ledger);
    for (Path file : segments(directory)) {
      Files.move(file, ledger.resolve(file.getFileName()));
    }
    DurableFile.syncDirectory(ledger);
    deleteTree(directory);
    LOG.log(Level.INFO, "restored this cluster's ledger from " + directory);
  }

  private static void moveMetadata(Path source, Path target) throws IOException {
    for (String name : INDEX_FILES) {
      new IndexFile(source, name).moveTo(target);
    }
    for (String name : STATE_FILES) {
      if (StoredFiles.exists(source.resolve(name))) {
        DurableFile.move(source.resolve(name), target.resolve(name));
      }
    }
  }

  private static void deleteTree(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : StoredFiles.list(path, _ -> true)) {
        deleteTree(entry);
      }
    }
    Files.delete(path);
  }

  /// Moves segments and the finality log to `other-cluster`, after renaming any ledger that is
  /// already there. After a failure, the next call continues the same move.
  ///
  /// @param firstKept the sequence number of the first segment that stays
  /// @param reason completes the warning that starts with "the ledger"
  void moveHere(StoreContent content, long firstKept, String reason) throws IOException {
    Path directory = ledger.resolve(DIRECTORY_NAME);
    if (!isMoving) {
      long lastNumber = 0;
      for (Path each : directories(ledger)) {
        lastNumber = Math.max(lastNumber, numberOf(each));
        if (segments(each).isEmpty()) {
          deleteTree(each);
        } else if (numberOf(each) < 0) {
          Files.move(each, ledger.resolve(FileNames.of(OLDER_PREFIX, lastNumber + 1, "")));
        }
      }
      DurableFile.syncDirectory(ledger);
      moveMarker().write(firstKept);
      isMoving = true;
    }
    DurableFile.createDirectories(directory);
    content.finality().moveTo(directory);
    moveMetadata(ledger, directory);
    content.checkpoint().reset();
    for (Segment segment : content.table().all()) {
      if (segment.sequence < firstKept) {
        if (StoredFiles.exists(segment.path())) {
          Files.move(segment.path(), directory.resolve(segment.path().getFileName()));
        }
        content.table().remove(segment);
      }
    }
    content.nextGeneration();
    measure();
    DurableFile.syncDirectory(directory);
    DurableFile.syncDirectory(ledger);
    moveMarker().delete();
    isMoving = false;
    LOG.log(Level.WARNING, "the ledger " + reason + ": moved it to " + directory);
  }

  /// Purges the oldest segments of the oldest ledger, until `wantedBytes` are freed or that ledger
  /// is gone. Returns false if there was nothing to purge.
  ///
  /// @param sparesNewest whether the ledger that was set aside last is exempt
  boolean purge(long wantedBytes, boolean sparesNewest) throws IOException {
    if (wantedBytes <= 0 || (sparesNewest ? olderBytes : bytes) == 0) {
      return false;
    }
    measure(); // the operator may have deleted a subdirectory
    if ((sparesNewest ? olderBytes : bytes) > 0) {
      StoreContent oldest = StoreContent.open(directories(ledger).getFirst());
      long remainingBytes = Math.max(0, oldest.bytes() - wantedBytes);
      while (oldest.bytes() > remainingBytes) {
        oldest.purge(oldest.table().oldest().orElseThrow());
      }
      if (oldest.files() == 0) {
        deleteTree(oldest.directory());
      } else {
        oldest.checkpoint().save(oldest.checkpoint().unverifiedSlot());
      }
      measure();
    }
    return true;
  }

  /// Returns the size of the ledgers that are set aside.
  long bytes() {
    return bytes;
  }

  /// Like [#bytes], without the ledger that was set aside last.
  long olderBytes() {
    return olderBytes;
  }
}
