package org.vexor.packet.probe;

import java.util.Optional;
import org.vexor.base.text.Environment;
import org.vexor.linux.host.HostFiles;

/// The environment of this process (its privileges and the host's files), and a factory for the
/// probes that test which packet I/O backends work in it.
///
/// @param files access to files such as those in /proc and /sys
/// @param privileges the capabilities and limits of the process
/// @param launcher the `java` executable, if known
/// @param root how the user runs a command as root
public record HostEnvironment(
    HostFiles files, Privileges privileges, Optional<JavaLauncher> launcher, AsRoot root) {
  /// Returns the environment of the current process.
  public static HostEnvironment here() {
    return in(HostFiles.here());
  }

  /// Returns the environment of the current process, reading host files through `files`.
  public static HostEnvironment in(HostFiles files) {
    Privileges privileges = Privileges.here(files);
    String path = Optional.ofNullable(Environment.PROCESS.get("PATH")).orElse("");
    return new HostEnvironment(
        files, privileges, JavaLauncher.here(files), AsRoot.of(privileges.uid(), path));
  }

  /// Returns an object that suggests fixes for missing capabilities.
  public CapabilityRemedy capabilities() {
    return new CapabilityRemedy(privileges, launcher, root);
  }

  /// Returns the AF_XDP probe.
  public XdpSupport xdp() {
    return new XdpSupport(privileges, capabilities());
  }

  /// Returns the io_uring probe.
  public UringSupport uring() {
    return new UringSupport(privileges, capabilities(), files, root);
  }

  /// Returns the recvmmsg and sendmmsg probe.
  public BatchSupport batches() {
    return new BatchSupport(privileges, capabilities());
  }
}
