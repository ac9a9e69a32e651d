package org.vexor.packet.probe;

import java.util.Locale;

/// The reason why a system feature, such as AF_XDP or io_uring, is unsupported. Each cause needs a
/// different fix.
public enum Cause {
  /// The process lacks a capability.
  CAPABILITY,
  /// The process's capabilities apply only inside its user namespace.
  USER_NAMESPACE,
  /// RLIMIT_MEMLOCK is too low, or the kernel could not allocate the memory.
  LOCKED_MEMORY,
  /// The kernel is too old or was built without the feature. Errors that fit no other constant are
  /// also given this cause.
  KERNEL,
  /// A seccomp filter blocks the system call.
  SECCOMP,
  /// A Linux security module (SELinux, AppArmor, lockdown) denies the operation.
  SECURITY_MODULE,
  /// A sysctl disables the feature.
  SETTING,
  /// There is no such interface in this network namespace.
  NO_INTERFACE,
  /// The interface is down or has no carrier.
  LINK_DOWN,
  /// The driver does not support the feature.
  DRIVER,
  /// The interface's MTU is too large.
  MTU,
  /// Another AF_XDP socket is bound to the interface's receive queue.
  QUEUE_TAKEN,
  /// Another XDP program is attached to the interface.
  FOREIGN_PROGRAM;

  /// Returns the name used in JSON, such as `foreign_program`.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
