package org.vexor.turbine.tvu;

import java.util.List;
import org.vexor.packet.PacketEngine;
import org.vexor.solana.crypto.SignatureVerifier;

/// Configures a [TvuReceiver] to receive and verify on several threads.
///
/// @param moreEngines one engine for each receive thread after the first; see
///   [org.vexor.packet.select.PacketEngines#openGroup]. The receiver polls and closes them
/// @param verifiers one signature verifier for each verification thread. If there are any, blocks
///   are assembled on a separate thread
public record Parallelism(List<PacketEngine> moreEngines, List<SignatureVerifier> verifiers) {
  /// No additional threads, so that the receiver's [ThreadingMode] applies.
  public static final Parallelism NONE = new Parallelism(List.of(), List.of());

  /// Copies the lists.
  public Parallelism {
    moreEngines = List.copyOf(moreEngines);
    verifiers = List.copyOf(verifiers);
    if (!moreEngines.isEmpty() && verifiers.isEmpty()) {
      throw new IllegalArgumentException("several receive threads need at least one verifier");
    }
  }
}
