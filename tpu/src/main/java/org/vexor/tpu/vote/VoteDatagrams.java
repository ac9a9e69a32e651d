package org.vexor.tpu.vote;

import java.net.InetSocketAddress;

/// Sends votes over UDP. It is called on the thread of the [VoteSender], and must not block.
@FunctionalInterface
public interface VoteDatagrams {
  /// Sends one datagram.
  ///
  /// @return false if it cannot be sent now
  boolean send(byte[] transaction, InetSocketAddress destination);
}
