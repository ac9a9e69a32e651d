package org.vexor.tpu.server;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// The sender of a transaction; one instance per connection.
///
/// @param identity the client's authenticated key; empty if it sent no certificate
/// @param stake the stake of that key when it connected, or 0
public record TransactionOrigin(InetSocketAddress remote, Optional<Pubkey> identity, long stake) {}
