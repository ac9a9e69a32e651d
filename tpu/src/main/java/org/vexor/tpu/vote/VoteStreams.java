package org.vexor.tpu.vote;

import java.util.List;
import org.vexor.tpu.send.TpuTarget;

/// Sends votes over QUIC. It is called on the thread of the [VoteSender], and must not block.
@FunctionalInterface
public interface VoteStreams {
  /// Sends one stream to each target.
  ///
  /// @return false if the vote was not accepted for sending
  boolean send(byte[] transaction, List<TpuTarget> targets);
}
