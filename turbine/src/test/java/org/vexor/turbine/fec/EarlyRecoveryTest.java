package org.vexor.turbine.fec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.vexor.turbine.fec.FecSet.State;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Tests that recovery which is prepared, and which passes data shreds on before it ends, yields
/// only what the leader signed.
final class EarlyRecoveryTest {
  private final ShredView view = new ShredView();
  private final Map<Integer, byte[]> signedParts = new HashMap<>();
  private final List<byte[]> recovered = new ArrayList<>();
  private final FecSets sets =
      new FecSets(
          FecSets.Geometry.LIVE,
          FecSets.CodeRebuild.WITH_MISSING_DATA,
          (bytes, from, length) -> recovered.add(Arrays.copyOfRange(bytes, from, from + length)),
          (shred, _) -> assertNull(signedParts.put(shred.index(), signedPart(shred))),
          () -> 0);

  private static byte[] signedPart(ShredView shred) {
    return Arrays.copyOfRange(shred.bytes(), shred.base(), shred.base() + shred.proofOffset());
  }

  private ShredView parse(byte[] shred) {
    assertEquals(ShredRefusal.NONE, view.parse(shred, 0, shred.length));
    return view;
  }

  private static List<byte[]> newSet(SetMaker maker, Random random) {
    boolean isResigned = random.nextBoolean();
    byte[] payload = new byte[random.nextInt(1, 32 * SetMaker.capacity(isResigned))];
    random.nextBytes(payload);
    return maker.set(payload, isResigned, true, isResigned);
  }

  /// Offers the shreds, and checks every data shred that is passed on against the leader's.
  private State receive(List<byte[]> signed, List<byte[]> arriving, boolean prepares) {
    signedParts.clear();
    recovered.clear();
    FecSet set = sets.open(5, 0);
    for (byte[] shred : arriving) {
      assertEquals(ShredFate.KEPT, sets.offer(set, parse(shred), Roots.of(view), 0));
      if (prepares) {
        sets.prepareRecovery();
      }
    }
    assertEquals(prepares, set.preparedFrom != 0 || (prepares && !hasBothKinds(arriving)));
    signedParts.forEach(
        (index, part) -> assertArrayEquals(signedPart(parse(signed.get(index))), part));
    State state = set.state();
    sets.release(set);
    return state;
  }

  private static boolean hasBothKinds(List<byte[]> shreds) {
    return shreds.stream().limit(31).map(shred -> shred.length).distinct().count() == 2;
  }

  private static List<byte[]> shuffled(List<byte[]> shreds, Random random) {
    List<byte[]> order = new ArrayList<>(shreds);
    Collections.shuffle(order, random);
    return order;
  }

  @Property(tries = 200)
  void anyHalfYieldsTheLeadersShreds(@ForAll long seed, @ForAll boolean prepares) {
    var random = new Random(seed);
    List<byte[]> shreds = newSet(new SetMaker(5, 1, 1), random);
    List<byte[]> order = shuffled(shreds, random);
    assertEquals(State.COMPLETE, receive(shreds, order.subList(0, 32), prepares));
    assertEquals(32, signedParts.size());
    assertEquals(32, recovered.size());
    for (byte[] lost : order.subList(32, 64)) {
      assertTrue(recovered.stream().anyMatch(shred -> Arrays.equals(lost, shred)));
    }
  }

  @Property(tries = 500)
  void aCorruptedSetYieldsOnlySignedDataAndIsNeverStored(
      @ForAll long seed, @ForAll boolean prepares) {
    var random = new Random(seed);
    var maker = new SetMaker(5, 1, 1);
    List<byte[]> shreds = newSet(maker, random);
    int offset = random.nextInt(ShredLayout.CODE_HEADER_BYTES, 900);
    shreds.get(random.nextInt(64))[offset] ^= (byte) random.nextInt(1, 256);
    maker.sign(shreds);
    assertEquals(
        State.DISCARDED, receive(shreds, shuffled(shreds, random).subList(0, 32), prepares));
    assertEquals(List.of(), recovered);
  }

  @Test
  void dataIsPassedOnBeforeTheCodingShredsAreChecked() {
    var maker = new SetMaker(5, 1, 1);
    List<byte[]> shreds = newSet(maker, new Random(1));
    shreds.get(63)[500] ^= 1;
    maker.sign(shreds);
    assertEquals(State.DISCARDED, receive(shreds, shreds.subList(16, 48), true));
    assertEquals(32, signedParts.size());
  }

  @Test
  void aSignedButMalformedShredIsNotPassedOn() {
    var maker = new SetMaker(5, 1, 1);
    List<byte[]> shreds = newSet(maker, new Random(1));
    shreds.get(7)[ShredLayout.INDEX_OFFSET] ^= 1;
    SetMaker.encode(shreds);
    maker.sign(shreds);
    assertEquals(State.DISCARDED, receive(shreds, shreds.subList(16, 48), true));
    assertEquals(16, signedParts.size());
  }
}
