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
import org.vexor.runtime.io.FileFailure;

/// Keeps the last published finalized slot beside the ledger, for when the stream no longer has the
/// status that carries it. One line: `1 STREAM SLOT`, starting with the format's version.
final class CheckpointFile {
  private static final System.Logger LOG = System.getLogger(CheckpointFile.class.getName());

  private final Path path;
  private final String prefix;
  private long saved = Long.MIN_VALUE;

  CheckpointFile(Path directory, String stream) {
    path = directory.resolve("nats.checkpoint");
    prefix = "1 " + stream + " ";
  }

  /// Empty if the file is absent, damaged, or of another stream.
  OptionalLong load() {
    try {
      String line = Files.readString(path).strip();
      if (line.matches(Pattern.quote(prefix) + "(-1|[0-9]{1,18})")) {
        return OptionalLong.of(Long.parseLong(line.substring(prefix.length())));
      }
      LOG.log(Level.WARNING, "NATS: ignoring " + path + ", which is damaged or of another stream");
    } catch (NoSuchFileException _) {
      return OptionalLong.empty(); // the first start with this output
    } catch (IOException e) {
      LOG.log(Level.WARNING, "NATS: cannot read " + path + ": " + FileFailure.why(e));
    }
    return OptionalLong.empty();
  }

  /// Writes the slot if it has changed. Thread-safe.
  synchronized void save(long slot) throws IOException {
    if (slot != saved) {
      DurableFile.replace(path, (prefix + slot + "\n").getBytes(StandardCharsets.US_ASCII));
      saved = slot;
    }
  }
}
