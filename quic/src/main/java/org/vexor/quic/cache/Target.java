package org.vexor.quic.cache;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.quic.tls.Ed25519Key;

/// Identifies the server of a cached connection. The cache has one entry per target.
///
/// @param remote the server's address, which must be resolved
/// @param key the server's expected public key, if the client authenticates servers by key
public record Target(InetSocketAddress remote, Optional<Ed25519Key> key) {}
