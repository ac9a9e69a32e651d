package org.vexor.turbine.fec;

import org.vexor.turbine.shred.ShredView;

/// Receives each data shred as soon as the leader's signature is known to cover it, before it is
/// stored or forwarded. Its FEC set may still turn out to be invalid, which abandons the slot.
@FunctionalInterface
public interface DataShredSink {
  /// A sink that discards everything.
  DataShredSink NONE = (_, _) -> {};

  /// Handles a data shred, which is valid until this method returns. A recovered one may lack its
  /// Merkle proof.
  ///
  /// @param receivedNs the arrival time of this shred, or of the one that made it recoverable
  void accept(ShredView shred, long receivedNs);

  /// Ends a group of shreds: an FEC set, or those of a duty cycle.
  default void flush() {}

  /// Reports that the calling thread has caught up with its input.
  default void idle() {}

  /// Returns a sink that calls this one and then `other`.
  default DataShredSink and(DataShredSink other) {
    DataShredSink first = this;
    return new DataShredSink() {
      @Override
      public void accept(ShredView shred, long receivedNs) {
        first.accept(shred, receivedNs);
        other.accept(shred, receivedNs);
      }

      @Override
      public void flush() {
        first.flush();
        other.flush();
      }

      @Override
      public void idle() {
        first.idle();
        other.idle();
      }
    };
  }
}
