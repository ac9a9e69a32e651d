package org.vexor.node.cli.run;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.KernelException;
import org.vexor.linux.process.EffectiveCapabilities;
import org.vexor.linux.process.UserSwitch;
import org.vexor.node.cli.options.Validated;
import org.vexor.packet.probe.HostEnvironment;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import picocli.CommandLine.Option;

/// The `--user` option, which drops root privileges before the node opens its files and ports.
final class UserOption implements Validated {
  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "When started as root, run as this user with at most the Linux capabilities that"
              + " AF_XDP needs (default: keep the current user)")
  private @Nullable String userName;

  /// Restarts the process as the user set by `--user`. Does nothing if that option is not set, or
  /// if the process already runs as that user.
  ///
  /// @param mayUseXdp true to keep the capabilities that AF_XDP needs, false to drop all
  ///   capabilities
  void apply(boolean mayUseXdp) throws ConfigException, InterruptedException {
    if (userName == null) {
      return;
    }
    String errorPrefix = "--user " + userName + ": ";
    try {
      UserSwitch target = lookUpUser(userName);
      HostEnvironment host = HostEnvironment.here();
      if (host.privileges().uid() == target.uid()) {
        return;
      }
      if (host.privileges().uid() != 0) {
        throw new ConfigException(errorPrefix + "only root can change the user; start with sudo");
      }
      target.restart(mayUseXdp ? host.capabilities().wanted() : Set.of());
    } catch (IOException | KernelException e) {
      throw new ConfigException(errorPrefix + e.getMessage(), e);
    }
  }

  /// Removes the capabilities that AF_XDP needs from the effective set of the calling thread, and
  /// therefore of the threads that it starts. They stay in the permitted set, so the operations
  /// that need them can raise them temporarily. Changes nothing on systems other than Linux, and
  /// only logs a warning if the kernel refuses.
  ///
  /// @return a handle that restores the capabilities when it is closed
  static EffectiveCapabilities lowerCapabilities(NodeLog log) {
    try {
      if (System.getProperty("os.name", "").equals("Linux")) {
        return EffectiveCapabilities.lower(HostEnvironment.here().capabilities().wanted());
      }
    } catch (KernelException e) {
      log.warn("capabilities stay effective in all threads: " + e.getMessage());
    }
    return EffectiveCapabilities.lower(Set.of());
  }

  @Override
  public List<?> validate() throws ConfigException, InterruptedException {
    if (userName != null) {
      try {
        var _ = lookUpUser(userName);
      } catch (IOException e) {
        throw new ConfigException("--user " + userName + ": " + e.getMessage(), e);
      }
    }
    return List.of();
  }

  private static UserSwitch lookUpUser(String name)
      throws ConfigException, IOException, InterruptedException {
    return UserSwitch.to(name)
        .orElseThrow(
            () ->
                new ConfigException(
                    "--user " + name + ": no such user; create it with useradd --system"));
  }
}
