package org.vexor.masque.proxy.tunnel;

import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;

/// Serves one type of tunnel that has no single target, such as CONNECT-IP or bound UDP.
/// Thread-safe.
public interface TunnelService {
  /// Returns the type under which this service's tunnels appear in metrics and the access log.
  TunnelKind kind();

  /// Whether this service handles the request.
  boolean takes(RequestHead head);

  /// Opens the tunnel for an admitted request. Called on the stream's event loop. The service must
  /// eventually end the session, with [Session#refuse] if it refuses the request or with
  /// [Session#end] when the tunnel ends.
  ///
  /// @return the listener for the stream
  StreamListener open(ServerStream stream, RequestHead head, Session session);
}
