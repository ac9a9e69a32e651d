package org.vexor.masque.proxy.tunnel;

import java.net.InetSocketAddress;
import org.apiguardian.api.API;
import org.vexor.masque.http.HttpVersion;

/// An open tunnel, for monitoring. It contains neither credentials nor the destination.
///
/// @param user the client's authenticated name; empty without authentication
/// @param address the client's address at the time of the request
/// @param startNs the `System.nanoTime` of the request
@API(status = API.Status.STABLE)
public record OpenTunnel(
    String user, InetSocketAddress address, HttpVersion version, TunnelKind kind, long startNs) {}
