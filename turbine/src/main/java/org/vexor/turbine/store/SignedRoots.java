package org.vexor.turbine.store;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Detects altered shreds without the leader's key: the Merkle proofs of all shreds that carry one
/// signature must yield one root. Retains one entry per FEC set. Not thread-safe.
public final class SignedRoots {
  private record SignedSet(long slot, int fecSetIndex, Signature signature) {}

  private final Map<SignedSet, Hash> roots = new HashMap<>();
  private final ShredView view = new ShredView();
  private final MerkleHasher hasher = new MerkleHasher();
  private final byte[] root = new byte[ShredLayout.ROOT_BYTES];

  /// Creates an instance that has seen no shreds.
  public SignedRoots() {}

  /// Returns whether the shreds' Merkle proofs agree. Unparsable shreds are ignored.
  public static boolean areConsistent(Collection<byte[]> shreds) {
    return new SignedRoots().addAll(shreds);
  }

  /// Returns the number of retained roots.
  public int size() {
    return roots.size();
  }

  /// Adds all shreds, and returns whether they agree with each other and with the earlier ones.
  public boolean addAll(Collection<byte[]> shreds) {
    boolean areConsistent = true;
    for (byte[] shred : shreds) {
      areConsistent &= add(shred);
    }
    return areConsistent;
  }

  /// Like [#add(ShredView)], but parses the shred. Returns true for an unparsable one.
  public boolean add(byte[] shred) {
    return view.parse(shred, 0, shred.length) != ShredRefusal.NONE || add(view);
  }

  /// Adds a parsed shred. Returns false if the first shred with its signature had another root.
  public boolean add(ShredView shred) {
    if (shred.isLegacy()) {
      return true;
    }
    hasher.root(shred, root, 0);
    Hash actual = Hash.of(root);
    var set =
        new SignedSet(shred.slot(), shred.fecSetIndex(), Signature.of(shred.bytes(), shred.base()));
    return roots.computeIfAbsent(set, _ -> actual).equals(actual);
  }
}
