package org.vexor.node.settings;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.vexor.base.StoredFiles;

/// Recognizes a token or password that was given instead of its file, so that no error quotes it.
public final class SecretFile {
  /// The error for a value for which [#mayBeInline] is true.
  public static final String FILE_EXPECTED =
      "no such file; specify a file that contains the secret, not the secret itself";

  /// A path prefix, a file extension, or short lower-case words.
  private static final Pattern PATH =
      Pattern.compile(
          "(~|\\.{1,2}|\\$[A-Z_{}]+)/.*|/[^+=*]*|[^:]*\\.[a-z]{2,6}|[a-z_-]{1,15}(/[a-z0-9_-]{1,15}){0,8}");

  private SecretFile() {}

  /// Whether `value` does not look like a path, and the `file` that it resolves to does not exist.
  public static boolean mayBeInline(String value, Path file) {
    try {
      return !PATH.matcher(value).matches() && !StoredFiles.exists(file);
    } catch (AccessDeniedException _) {
      return false; // Reading the file reports this.
    } catch (IOException _) {
      return true; // A token may be too long for a file name.
    }
  }
}
