package org.vexor.masque.proxy.tunnel;

import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;

/// Serves admitted requests that have no single target. Thread-safe.
public interface TunnelService {
  TunnelKind kind();

  /// Whether this service handles the request.
  boolean takes(RequestHead head);

  /// Opens the tunnel, on the stream's event loop. The service must refuse or end `session`.
  StreamListener open(ServerStream stream, RequestHead head, Session session);
}
