package org.vexor.solana.entry;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.vector.Sha256Lanes;

final class SignatureTreesTest {
  private static final int TREES = 24;

  @AfterEach
  void deselectLanes() {
    Sha256Lanes.select(Sha256Lanes.NONE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachRootIsThatOfItsOwnSignatures(boolean usesLanes) throws Exception {
    Sha256Lanes.select(usesLanes ? Sha256Lanes.forced(0) : Sha256Lanes.NONE);
    var random = new SplittableRandom(3);
    var trees = new SignatureTrees(TREES);
    for (int round = 0; round < 5; round++) {
      trees.clear();
      List<byte[]> expected = new ArrayList<>();
      for (int tree = 0; tree < TREES; tree++) {
        List<byte[]> leaves = new ArrayList<>();
        for (int count = random.nextInt(tree % 8 == 0 ? 130 : 6); count > 0; count--) {
          byte[] signature = new byte[Signature.LENGTH];
          random.nextBytes(signature);
          trees.add(signature, 0);
          leaves.add(hash(0, signature));
        }
        trees.endTree();
        expected.add(leaves.isEmpty() ? new byte[Hash.LENGTH] : root(leaves));
      }
      byte[] roots = trees.computeRoots();
      for (int tree = 0; tree < TREES; tree++) {
        int offset = trees.rootOffset(tree);
        assertArrayEquals(
            expected.get(tree), Arrays.copyOfRange(roots, offset, offset + Hash.LENGTH));
      }
    }
  }

  private static byte[] root(List<byte[]> level) throws NoSuchAlgorithmException {
    if (level.size() == 1) {
      return level.getFirst();
    }
    List<byte[]> parents = new ArrayList<>();
    for (int i = 0; i < level.size(); i += 2) {
      parents.add(hash(1, level.get(i), level.get(Math.min(i + 1, level.size() - 1))));
    }
    return root(parents);
  }

  private static byte[] hash(int prefix, byte[]... parts) throws NoSuchAlgorithmException {
    var digest = MessageDigest.getInstance("SHA-256");
    digest.update((byte) prefix);
    Arrays.stream(parts).forEach(digest::update);
    return digest.digest();
  }
}
