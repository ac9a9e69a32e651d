package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.vexor.base.DurableFile;
import org.vexor.base.text.UserFile;

/// Stores the NATS checkpoint, the last finalized slot that was published, in a file in the ledger
/// directory. A ledger without a finalized chain stores the slot of the last status instead. The
/// file has one line, `1 STREAM SLOT`: the format version, the stream's name, and the slot or -1.
final class CheckpointFile {
  private static final System.Logger LOG = System.getLogger(CheckpointFile.class.getName());

  private final Path path;
  private final String linePrefix;
  private long savedSlot = Long.MIN_VALUE;

  CheckpointFile(Path directory, String stream) {
    path = directory.resolve("nats.checkpoint");
    linePrefix = "1 " + stream + " ";
  }

  /// Reads the checkpoint; empty if the file is absent, unreadable or damaged, or belongs to
  /// another stream.
  OptionalLong load() {
    try {
      String line = Files.readString(path).strip();
      if (line.matches(Pattern.quote(linePrefix) + "(-1|[0-9]{1,18})")) {
        return OptionalLong.of(Long.parseLong(line.substring(linePrefix.length())));
      }
      LOG.log(Level.WARNING, "NATS: ignoring " + path + ", which is damaged or of another stream");
    } catch (NoSuchFileException _) {
      return OptionalLong.empty(); // normal on the first start with NATS
    } catch (IOException e) {
      LOG.log(Level.WARNING, "NATS: cannot read " + path + ": " + UserFile.reason(e));
    }
    return OptionalLong.empty();
  }

  /// Writes the checkpoint, unless this instance has already written the same slot last.
  /// Thread-safe.
  synchronized void save(long slot) throws IOException {
    if (slot != savedSlot) {
      DurableFile.replace(path, (linePrefix + slot + "\n").getBytes(StandardCharsets.US_ASCII));
      savedSlot = slot;
    }
  }
}
