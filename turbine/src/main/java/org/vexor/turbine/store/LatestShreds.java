package org.vexor.turbine.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Selects the current shreds of a slot that was stored more than once: a later shred replaces an
/// earlier one with the same index, and shreds beyond the latest last-in-slot shred belong to
/// another block. Not thread-safe.
final class LatestShreds {
  /// The shreds by index; a coding shred's key is the bitwise complement of its index.
  private final Map<Integer, byte[]> byIndex = new LinkedHashMap<>();

  private final ShredView view = new ShredView();
  private int lastIndex = Integer.MAX_VALUE;

  void add(byte[] shred) {
    if (view.parse(shred, 0, shred.length) != ShredRefusal.NONE) {
      return;
    }
    if (view.isData() && view.isLastInSlot()) {
      lastIndex = view.index();
    }
    int key = view.isData() ? view.index() : ~view.index();
    byIndex.remove(key); // so that the insertion order is that of the latest copy
    byIndex.put(key, shred);
  }

  /// The current shreds, in the order of their arrival.
  List<byte[]> all() {
    List<byte[]> all = new ArrayList<>(byIndex.size());
    for (byte[] shred : byIndex.values()) {
      ShredRefusal _ = view.parse(shred, 0, shred.length);
      if ((view.isData() ? view.index() : view.fecSetIndex()) <= lastIndex) {
        all.add(shred);
      }
    }
    return all;
  }
}
