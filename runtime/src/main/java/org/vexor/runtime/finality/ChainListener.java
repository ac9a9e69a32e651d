package org.vexor.runtime.finality;

import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.vexor.turbine.store.ChainEntry;

/// Receives the finalized chain, in order, on the finality thread.
@API(status = API.Status.STABLE)
public interface ChainListener {
  /// Called once for each block that is verified as finalized, after its contents were received.
  void finalized(FinalBlock block);

  /// Called with slots whose finalized blocks will not be delivered.
  void gap(ChainEntry.Gap gap);

  /// Called with a block that a leader claims to be finalized while the validator set is unknown.
  /// It is not part of the chain until it is verified.
  default void unverified(FinalBlock block) {}

  /// Called with slots whose blocks were not received although, according to the leaders'
  /// unverified claims and parent links, at least one of them is finalized. Like [#unverified], it
  /// is not part of the chain.
  default void unverifiedGap(ChainEntry.Gap gap) {}

  /// A listener for outputs that need only the chain itself.
  static ChainListener of(Consumer<ChainEntry> output) {
    return new ChainListener() {
      @Override
      public void finalized(FinalBlock block) {
        output.accept(new ChainEntry.Block(block.block(), block.parentSlot()));
      }

      @Override
      public void gap(ChainEntry.Gap gap) {
        output.accept(gap);
      }
    };
  }
}
