package org.vexor.tpu.send;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// What is known about the client that has submitted a transaction.
///
/// @param connection the remote address of its RPC connection; empty for the process itself
public record Origin(Pubkey feePayer, Optional<InetSocketAddress> connection) {}
