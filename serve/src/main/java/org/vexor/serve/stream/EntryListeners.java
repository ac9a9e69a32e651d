package org.vexor.serve.stream;

import java.util.List;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// An [EntryListener] that passes each event to several listeners, in list order.
record EntryListeners(List<EntryListener> all) implements EntryListener {
  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    all.forEach(each -> each.entries(slot, firstIndex, lastIndex, bytes, length));
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    all.forEach(each -> each.voided(slot, beforeIndex));
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    all.forEach(each -> each.finished(slot, blockId));
  }

  @Override
  public void abandoned(long slot) {
    all.forEach(each -> each.abandoned(slot));
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    all.forEach(each -> each.finalized(slot, blockId));
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    all.forEach(each -> each.replaced(slot, blockId));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    all.forEach(each -> each.gap(gap));
  }

  @Override
  public void started(long slot, long parentSlot) {
    all.forEach(each -> each.started(slot, parentSlot));
  }

  @Override
  public void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {
    all.forEach(each -> each.marker(slot, firstIndex, lastIndex, component));
  }
}
