package org.vexor.tpu.send;

import java.net.InetAddress;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// What is known about the client that has submitted a transaction.
///
/// @param address the remote address of its RPC connection; empty for the process itself
public record Origin(Pubkey feePayer, Optional<InetAddress> address) {
  /// For a sender that has only one client.
  public static final Origin LOCAL = new Origin(Pubkey.ZERO, Optional.empty());
}
