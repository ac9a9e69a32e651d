package org.vexor.quic;

import java.net.InetSocketAddress;
import org.apiguardian.api.API;

/// Signals that a connection attempt failed.
@API(status = API.Status.STABLE)
public final class ConnectException extends RuntimeException {
  private final transient CloseReason reason;

  ConnectException(InetSocketAddress remote, CloseReason reason) {
    super("QUIC connection to " + remote + " failed: " + reason);
    this.reason = reason;
  }

  public CloseReason reason() {
    return reason;
  }
}
