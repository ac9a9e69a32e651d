package org.vexor.quic.path;

import org.vexor.quic.QuicConnection;

/// A connection and the decision that chose its route.
public record RoutedConnection(QuicConnection connection, RouteDecision decision) {}
