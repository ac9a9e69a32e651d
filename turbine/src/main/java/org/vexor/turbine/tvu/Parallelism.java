package org.vexor.turbine.tvu;

import java.util.List;
import org.vexor.packet.PacketEngine;
import org.vexor.solana.crypto.SignatureVerifier;

/// Threads of a [TvuReceiver] beyond those of its [ThreadingMode].
///
/// @param moreEngines one for each further receive thread, see
///   [org.vexor.packet.select.PacketEngines#openGroup]; the receiver drives and closes them
/// @param verifiers one for each verification thread; blocks are then assembled on another thread
public record Parallelism(List<PacketEngine> moreEngines, List<SignatureVerifier> verifiers) {
  /// No further threads.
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
