package org.vexor.runtime;

import org.apiguardian.api.API;
import org.vexor.packet.BackendReport;
import org.vexor.runtime.finality.ChainListener;
import org.vexor.runtime.finality.FinalBlock;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.store.ChainEntry;

/// Receives a node's events, on the node's own threads. Methods must not block; an exception fails
/// the node. [BlockListener] shows the lifecycle of a slot.
@API(status = API.Status.STABLE)
public interface NodeListener extends BlockListener, ChainListener {
  @Override
  default void finished(BlockSummary block) {}

  @Override
  default void abandoned(BlockSummary partial, AbandonReason reason) {}

  @Override
  default void finalized(FinalBlock block) {}

  @Override
  default void gap(ChainEntry.Gap gap) {}

  /// Called with the TVU's packet backend, at start and whenever it changes.
  default void backend(BackendReport report) {}
}
