package org.vexor.node.cli.startup;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.vexor.base.net.UnixSocketFile;
import org.vexor.base.text.PathResolver;
import org.vexor.base.text.UserFile;
import org.vexor.node.settings.ServiceLayout;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Checks that this user could write a command's output files and directories. Creates nothing.
public final class OutputPaths {
  private final CommandSpec command;
  private final Optional<ServiceLayout> service;

  public OutputPaths(CommandSpec command) {
    this.command = command;
    service = Settings.holder(command).flatMap(Settings.Holder::inspectedService);
  }

  /// Checks the file that `option` names, if the command has that option and it is set.
  public void requireFile(String option) throws ConfigException {
    OptionSpec spec = command.findOption(option);
    if (spec != null && spec.getValue() instanceof String text) {
      requireFile(option, text);
    }
  }

  /// Checks a file that will be created or appended to in an existing directory.
  ///
  /// @param text the path, or `-` for a standard stream
  public void requireFile(String option, String text) throws ConfigException {
    if (text.equals("-")) {
      return;
    }
    try {
      Path file = resolve(text);
      if (Files.isDirectory(file)) {
        throw new FileSystemException(text, null, "Is a directory");
      } else if (Files.exists(file)) {
        checkAccess(file, AccessMode.WRITE);
      } else {
        checkDirectory(parent(file));
      }
    } catch (InvalidPathException e) {
      throw new ConfigException((option + " " + text).strip() + ": " + e.getReason(), e);
    } catch (IOException e) {
      throw new ConfigException(
          option + " " + text + " cannot be written: " + UserFile.reason(e), e);
    }
  }

  /// Checks the directory of the Unix socket that `option` names, if it names one.
  public void requireSocket(String option) throws ConfigException {
    Optional<String> text =
        Optional.ofNullable(command.findOption(option).<String>getValue())
            .flatMap(UnixSocketFile::pathOf);
    if (text.isEmpty()) {
      return;
    }
    try {
      Path socket = resolve(text.get());
      Path directory = parent(socket).normalize();
      if (service.isPresent() && service.get().isShared(directory)) {
        throw new IOException(
            "the directory %s of %s gets mode 0755 at every start".formatted(directory, option));
      }
      if (service.filter(layout -> layout.runtimeDirectory().equals(directory)).isEmpty()) {
        boolean isThisUser =
            service.isEmpty() && command.findOption("--user").stringValues().isEmpty();
        new UnixSocketFile(socket, option).requirePrivateDirectory(isThisUser);
        requireDirectory(option, directory);
      }
    } catch (InvalidPathException e) {
      throw new ConfigException(option + " unix:" + text.get() + ": " + e.getReason(), e);
    } catch (IOException e) {
      // A new directory would be outside the service's sandbox.
      throw new ConfigException(
          "%s; for the systemd service, use unix:%s/grpc instead"
              .formatted(e.getMessage(), service.orElse(ServiceLayout.PACKAGED).runtimeDirectory()),
          e);
    }
  }

  private Path resolve(String text) {
    return service
        .map(ServiceLayout::paths)
        .orElse(PathResolver.PROCESS)
        .resolve(text)
        .toAbsolutePath();
  }

  /// Checks a directory that will be created with its parents if it is missing.
  public void requireDirectory(String option, Path directory) throws ConfigException {
    Path nearest = directory.toAbsolutePath();
    while (!Files.exists(nearest, LinkOption.NOFOLLOW_LINKS) && !isCreatedBySystemd(nearest)) {
      nearest = parent(nearest);
    }
    try {
      checkDirectory(nearest);
    } catch (IOException e) {
      throw new ConfigException(option + " " + directory + ": " + UserFile.reason(e), e);
    }
  }

  private void checkDirectory(Path directory) throws IOException {
    if (isCreatedBySystemd(directory)) {
      return;
    }
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new FileSystemException(directory.toString(), null, "not a directory");
    }
    checkAccess(directory, AccessMode.WRITE, AccessMode.EXECUTE);
  }

  private boolean isCreatedBySystemd(Path directory) {
    return service.filter(layout -> layout.creates(directory)).isPresent();
  }

  private static void checkAccess(Path path, AccessMode... modes) throws IOException {
    path.getFileSystem().provider().checkAccess(path, modes);
  }

  private static Path parent(Path absolute) {
    Path parent = absolute.getParent();
    return parent == null ? absolute : parent;
  }
}
