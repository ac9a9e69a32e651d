package org.vexor.serve.stream;

import java.util.List;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// An [EntryListener] that passes each event to several listeners, in list order.
record EntryListeners(List<EntryListener> listeners) implements EntryListener {
  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    listeners.forEach(listener -> listener.entries(slot, firstIndex, lastIndex, bytes, length));
  }

  @Override
  public void piece(
      long slot, int firstIndex, int lastIndex, int precedingEntries, byte[] bytes, int length) {
    for (EntryListener listener : listeners) {
      listener.piece(slot, firstIndex, lastIndex, precedingEntries, bytes, length);
    }
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    listeners.forEach(listener -> listener.voided(slot, beforeIndex));
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    listeners.forEach(listener -> listener.finished(slot, blockId));
  }

  @Override
  public void abandoned(long slot) {
    listeners.forEach(listener -> listener.abandoned(slot));
  }

  @Override
  public void aborted(long slot) {
    listeners.forEach(listener -> listener.aborted(slot));
  }

  @Override
  public void unverifiedGap(ChainEntry.Gap gap) {
    listeners.forEach(listener -> listener.unverifiedGap(gap));
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    listeners.forEach(listener -> listener.finalized(slot, blockId));
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    listeners.forEach(listener -> listener.replaced(slot, blockId));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    listeners.forEach(listener -> listener.gap(gap));
  }

  @Override
  public void started(long slot, long parentSlot) {
    listeners.forEach(listener -> listener.started(slot, parentSlot));
  }

  @Override
  public void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {
    listeners.forEach(listener -> listener.marker(slot, firstIndex, lastIndex, component));
  }
}
