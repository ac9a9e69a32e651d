package org.vexor.node.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.vexor.base.text.PathResolver;

/// The file and the directories of the systemd services in `packaging`. The commands that inspect a
/// service read its file by default, and resolve the paths in it as the service would.
///
/// @param file the configuration file
/// @param stateDirectory the working directory, and the home of the services' user
/// @param logDirectory the other directory to which the services can write
/// @param runtimeDirectory the node's private directory, which exists only while the node runs
public record ServiceLayout(
    Path file, Path stateDirectory, Path logDirectory, Path runtimeDirectory) {
  /// The layout of the Debian package.
  public static final ServiceLayout PACKAGED =
      new ServiceLayout(
          Path.of("/etc/vexor/vexor.toml"),
          Path.of("/var/lib/vexor"),
          Path.of("/var/log/vexor"),
          Path.of("/run/vexor"));

  /// Whether `path` is the services' configuration file.
  public boolean isFile(Path path) {
    return path.toAbsolutePath().normalize().equals(file);
  }

  /// Resolves paths as a service does.
  public PathResolver paths() {
    return new PathResolver(stateDirectory, stateDirectory.toString());
  }

  /// Whether systemd creates `directory`, and gives it mode 0755 at every start.
  public boolean isShared(Path directory) {
    return List.of(stateDirectory, logDirectory).contains(directory);
  }

  /// Whether `directory` is missing only until systemd creates it, at the first start.
  public boolean creates(Path directory) {
    return isShared(directory) && Files.notExists(directory);
  }
}
