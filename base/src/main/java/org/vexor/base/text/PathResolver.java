package org.vexor.base.text;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;

/// Converts the paths that users write. A leading `~` is expanded, which a shell does not do in a
/// configuration file or after `--option=`.
///
/// @param workingDirectory the base of relative paths; the empty path leaves them relative
/// @param home the value of `~`
public record PathResolver(Path workingDirectory, String home) {
  /// The working directory and the home directory of this process.
  public static final PathResolver PROCESS =
      new PathResolver(Path.of(""), homeOf(Environment.PROCESS));

  /// Returns `HOME` of `environment` if it is not empty, and the user's home directory otherwise.
  public static String homeOf(Map<String, String> environment) {
    String home = environment.getOrDefault("HOME", "");
    return home.isEmpty() ? System.getProperty("user.home", "") : home;
  }

  /// Returns the path that `text` names.
  ///
  /// @throws InvalidPathException if it is empty or malformed, starts with `~NAME`, or starts with
  ///   `~` and there is no home directory
  public Path resolve(String text) {
    if (text.isEmpty()) {
      throw new InvalidPathException(text, "the path is empty; set one, or remove the setting");
    }
    if (!text.startsWith("~")) {
      return workingDirectory.resolve(text);
    }
    if (!text.equals("~") && !text.startsWith("~/")) {
      throw new InvalidPathException(text, "only ~/ is expanded; write an absolute path");
    }
    if (!home.startsWith("/")) {
      throw new InvalidPathException(text, "this user has no home directory for ~");
    }
    return Path.of(home, text.substring(1));
  }
}
