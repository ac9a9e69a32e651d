package org.vexor.turbine.store;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.vexor.base.DurableFile;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Manages the subdirectory `other-cluster`, to which a ledger's files are moved when they turn out
/// to belong to another cluster. These files count towards the ledger's size limit, and are the
/// first to be deleted. Not thread-safe.
final class OtherClusterLedger {
  private static final System.Logger LOG = System.getLogger(OtherClusterLedger.class.getName());

  static final String DIRECTORY_NAME = "other-cluster";

  private final Path directory;
  private final NavigableMap<Path, Long> segmentSizes;
  private long bytes;
  private boolean mayHaveFinalityLog = true;

  OtherClusterLedger(Path store) throws IOException {
    directory = store.resolve(DIRECTORY_NAME);
    segmentSizes = segmentSizes(directory);
    bytes = segmentSizes.values().stream().mapToLong(Long::longValue).sum();
  }

  static NavigableMap<Path, Long> segmentSizes(Path directory) throws IOException {
    NavigableMap<Path, Long> sizes = new TreeMap<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(directory, file -> Segment.sequenceOf(file) >= 0)) {
        for (Path file : files) {
          sizes.put(file, Files.size(file));
        }
      }
    }
    return sizes;
  }

  /// Moves a ledger's files to the subdirectory if it has shreds of another shred version.
  void moveIfOtherCluster(StoreContent content, int shredVersion) throws IOException {
    Set<Integer> versions = versions(content);
    versions.remove(shredVersion);
    if (!versions.isEmpty()) {
      moveHere(
          content,
          content.table().all(),
          "has shred version %d, but the cluster has %d"
              .formatted(versions.iterator().next(), shredVersion));
    }
  }

  /// Moves the subdirectory's files back if they have this shred version and the ledger has no
  /// shreds, which undoes a start with a wrong version.
  static void restoreIfUnused(Path ledger, int shredVersion) throws IOException {
    Path directory = ledger.resolve(DIRECTORY_NAME);
    Set<Path> segments = segmentSizes(directory).keySet();
    // The marker lets the next start finish a move that a crash has interrupted.
    Path marker = directory.resolve("restoring");
    if (!Files.exists(marker)) {
      NavigableMap<Path, Long> current = segmentSizes(ledger);
      if (segments.isEmpty()
          || current.values().stream().anyMatch(size -> size > SegmentFormat.HEADER_BYTES)
          || !versions(StoreContent.open(directory)).equals(Set.of(shredVersion))) {
        return;
      }
      for (Path empty : current.keySet()) {
        Files.delete(empty);
      }
      for (Path file : FinalityFiles.list(ledger)) {
        Files.delete(file);
      }
      DurableFile.replace(marker, new byte[0]);
    }
    for (Path file : FinalityFiles.list(directory)) {
      DurableFile.move(file, ledger.resolve(file.getFileName()));
    }
    for (Path file : segments) {
      Files.move(file, ledger.resolve(file.getFileName()));
    }
    DurableFile.syncDirectory(ledger);
    Files.delete(marker);
    LOG.log(
        Level.INFO, "restored the ledger of shred version " + shredVersion + " from " + directory);
  }

  /// Moves segments and the finality log to the subdirectory, replacing its previous contents.
  ///
  /// @param reason completes the warning that starts with "the ledger"
  void moveHere(StoreContent content, List<Segment> segments, String reason) throws IOException {
    while (purgeOldest()) {}
    DurableFile.createDirectories(directory);
    // Move the log first. After a crash, the segments left behind then trigger the move again.
    content.checkpoint().clear();
    content.finality().moveTo(directory);
    mayHaveFinalityLog = true;
    for (Segment segment : segments) {
      content.table().remove(segment);
      Path target = directory.resolve(segment.path().getFileName());
      segmentSizes.put(Files.move(segment.path(), target), segment.length);
      bytes += segment.length;
    }
    DurableFile.syncDirectory(directory);
    DurableFile.syncDirectory(content.folder());
    LOG.log(Level.WARNING, "the ledger " + reason + ": moved it to " + directory);
  }

  /// Returns the shred versions of the lowest and the highest slot. Both are sampled, because
  /// earlier releases could store shreds of several clusters in one ledger.
  private static Set<Integer> versions(StoreContent content) throws IOException {
    Set<Integer> versions = new TreeSet<>();
    var view = new ShredView();
    for (long slot :
        LongStream.concat(
                content.lowestSlotFrom(Long.MIN_VALUE).stream(), content.highestSlot().stream())
            .toArray()) {
      content.read(
          slot,
          (_, shred) -> {
            if (view.parse(shred, 0, shred.length) == ShredRefusal.NONE) {
              versions.add(view.version());
            }
          });
    }
    return versions;
  }

  /// Deletes the oldest segment in the subdirectory, and any finality log there. Returns false if
  /// no segment is left.
  boolean purgeOldest() throws IOException {
    if (segmentSizes.isEmpty()) {
      return false;
    }
    if (mayHaveFinalityLog && Files.isDirectory(directory)) {
      for (Path file : FinalityFiles.list(directory)) {
        Files.deleteIfExists(file);
      }
      mayHaveFinalityLog = false;
    }
    Files.deleteIfExists(segmentSizes.firstKey());
    bytes -= segmentSizes.pollFirstEntry().getValue();
    return true;
  }

  long bytes() {
    return bytes;
  }
}
