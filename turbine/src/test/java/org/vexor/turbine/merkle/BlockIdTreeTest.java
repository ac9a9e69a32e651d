package org.vexor.turbine.merkle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;

final class BlockIdTreeTest {
  private static final long PARENT_SLOT = 460_000_000;

  private static byte[] filled(int octet) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) octet);
    return bytes;
  }

  /// The expected IDs were computed by an independent implementation.
  @Test
  void computesIdsForOneToThreeSets() {
    BlockIdTree tree = new BlockIdTree(3);
    Hash parent = Hash.of(filled(0xaa));
    List<String> expected =
        List.of(
            "6b5060f494a714c45d11f7c5f5bc2837e657edcbc5c6b4bfae22e8fd75e70245",
            "126b54f1706352361f0675f71a39d11131f11481e1f4a74d0f9b8df0004b9c47",
            "f2a05a4d2487538ba0ff3d9182a677c7a3e3e066fd321fcbafdcf0a1365cb1b3");
    for (int sets = 1; sets <= 3; sets++) {
      tree.clear();
      for (int i = 1; i <= sets; i++) {
        tree.add(filled(i), 0);
      }
      assertEquals(
          expected.get(sets - 1),
          HexFormat.of().formatHex(tree.blockId(PARENT_SLOT, parent).bytes()));
    }
    tree.clear();
    assertThrows(IllegalArgumentException.class, () -> tree.blockId(PARENT_SLOT, parent));
  }
}
