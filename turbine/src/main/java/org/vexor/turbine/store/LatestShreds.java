package org.vexor.turbine.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Selects the current shreds of a slot for which more than one block may have been stored. A shred
/// replaces an earlier one of the same type and index. Shreds beyond the most recently added
/// last-in-slot shred are omitted, because they belong to another block. Not thread-safe.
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
    byIndex.remove(key); // so that put() moves the key to the end of the order
    byIndex.put(key, shred);
  }

  /// Returns the current shreds, in the order in which they were added.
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
