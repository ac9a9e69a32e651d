package org.vexor.tpu.server;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// The client that sent a transaction. All transactions of a connection share one instance.
///
/// @param remote the client's address
/// @param identity the client's authenticated key; empty if it sent no certificate
/// @param stake the stake of that key in lamports when the client connected; 0 if the server treats
///   the client as unstaked
public record TransactionOrigin(InetSocketAddress remote, Optional<Pubkey> identity, long stake) {}
