package org.vexor.serve.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The version and the Git commit of this build.
///
/// @param commit the abbreviated commit hash, followed by `-dirty` if tracked files were modified;
///   `unknown` for a build outside a Git repository
public record BuildInfo(String version, String commit) {
  private static final String RESOURCE = "version.properties";

  public static final BuildInfo CURRENT = load();

  private static BuildInfo load() {
    try (InputStream in = BuildInfo.class.getResourceAsStream(RESOURCE)) {
      if (in == null) {
        throw new IOException("it is missing; rebuild with mvn package");
      }
      var properties = new Properties();
      properties.load(in);
      return of(properties);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read resource " + RESOURCE + ": " + e.getMessage(), e);
    }
  }

  /// Parses the build properties. The commit is validated, because Maven leaves the placeholder of
  /// an undefined property in the file.
  static BuildInfo of(Properties properties) {
    String commit = properties.getProperty("commit", "");
    String suffix = Boolean.parseBoolean(properties.getProperty("dirty")) ? "-dirty" : "";
    return new BuildInfo(
        properties.getProperty("version", ""),
        commit.matches("\\p{XDigit}+") ? commit + suffix : "unknown");
  }
}
