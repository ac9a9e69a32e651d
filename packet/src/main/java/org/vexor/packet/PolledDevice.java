package org.vexor.packet;

import org.vexor.linux.FileDescriptor;

/// A device, such as a TUN interface, that the thread of a [PacketEngine] polls along with the
/// engine's UDP ports, so that the device's packets need no handoff between threads. Register it
/// with [PacketEngine#addDevice]. The methods are called only on the engine's thread.
public interface PolledDevice {
  /// Returns a file descriptor that is readable when the device has work for [#doWork].
  FileDescriptor file();

  /// Does a bounded amount of work without blocking.
  ///
  /// @return the number of items processed, such as packets; 0 if idle
  int doWork();
}
