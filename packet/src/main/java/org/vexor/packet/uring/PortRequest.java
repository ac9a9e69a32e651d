package org.vexor.packet.uring;

import org.vexor.packet.socket.SocketPort;

/// The io_uring multishot recvmsg request that receives the datagrams of one port.
final class PortRequest {
  private final SocketPort port;
  private final long id;
  private boolean armed;

  /// Creates a request that is not yet armed.
  ///
  /// @param id the request's `user_data`, which is never reused
  PortRequest(SocketPort port, long id) {
    this.port = port;
    this.id = id;
  }

  SocketPort port() {
    return port;
  }

  long id() {
    return id;
  }

  /// Returns whether the request is armed: it has been queued on the io_uring, and its final
  /// completion has not been handled yet.
  boolean isArmed() {
    return armed;
  }

  void setArmed(boolean value) {
    armed = value;
  }
}
