package org.vexor.packet;

import org.vexor.linux.FileDescriptor;

/// A device, such as a TUN interface, that an engine's thread polls along with its ports, so that
/// the device's packets need no handoff between threads. The methods are called only on the
/// engine's thread.
public interface Companion {
  /// Returns a file descriptor that is readable when the device has work for [#doWork].
  FileDescriptor file();

  /// Does a bounded amount of work without blocking.
  ///
  /// @return the number of items processed, such as packets; 0 if idle
  int doWork();
}
