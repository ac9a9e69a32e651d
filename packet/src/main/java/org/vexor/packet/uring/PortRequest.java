package org.vexor.packet.uring;

import org.vexor.packet.socket.SocketPort;

/// The multishot receive request of a port.
final class PortRequest {
  private final SocketPort port;
  private final long number;
  private boolean armed;

  /// @param id the request's `user_data`, which is never reused
  PortRequest(SocketPort port, long number) {
    this.port = port;
    this.number = number;
  }

  SocketPort port() {
    return port;
  }

  long number() {
    return number;
  }

  /// Returns whether the request is active in the kernel.
  boolean armed() {
    return armed;
  }

  void armed(boolean now) {
    armed = now;
  }
}
