package org.vexor.quic.path;

import org.apiguardian.api.API;
import org.vexor.quic.QuicConnection;

/// A connection and the decision that chose its route.
@API(status = API.Status.MAINTAINED)
public record RoutedConnection(QuicConnection connection, RouteDecision decision) {}
