package org.vexor.runtime.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.vexor.base.text.UserFile;
import org.vexor.runtime.status.ConfigException;

/// Reads a user's text file, and reports failures as configuration errors that name it. Text is
/// UTF-8, or UTF-16 with a byte-order mark, and has any line endings. A pipe works too.
public final class TextFile {
  private TextFile() {}

  /// The lines of a settings file of up to 8 MiB, without their endings.
  ///
  /// @throws ConfigException if it cannot be read, is too large or is not text
  public static List<String> lines(Path file) throws ConfigException {

    try {
      return decode(file.toString(), UserFile.SETTINGS.bytes(file)).lines().toList();
    } catch (IOException e) {
      throw new ConfigException("cannot read " + file + ": " + UserFile.reason(e), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(file + ": " + e.getMessage(), e);
    }
  }

  /// Decodes the content of a file to text with `\n` line endings and no byte-order mark.
  ///
  /// @param name of the file, for messages
  /// @throws ConfigException if it is not text
  public static String decode(String name, byte[] bytes) throws ConfigException {
    try {
      return UserFile.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(name + ", " + e.getMessage(), e);
    }
  }
}
