package org.vexor.packet;

import org.vexor.linux.FileDescriptor;

/// A device, such as a TUN interface, that an engine's thread polls along with its ports, so that
/// its packets need no handoff between threads. Called only on that thread.
public interface Companion {
  /// Returns a descriptor that is readable when there is work.
  FileDescriptor file();

  /// Does a bounded amount of work without blocking.
  ///
  /// @return the work count; 0 if idle
  int doWork();
}
