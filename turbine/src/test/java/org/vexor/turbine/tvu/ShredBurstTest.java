package org.vexor.turbine.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.turbine.ForcedLanes;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.SlotLeaders;
import org.vexor.turbine.verify.VerifyOutcome;

@ExtendWith(ForcedLanes.class)
final class ShredBurstTest {
  private static final int SET = 2 * ShredLayout.SET_SHREDS;

  /// More than a burst holds.
  private static final int POSITIONS = 40;

  private final SplittableRandom random = new SplittableRandom(7);
  private final List<MemorySegment> shreds = WarmUpBlocks.shreds(1, 1, random);

  @Test
  void aDamagedShredIsRejectedAtEveryPositionAndItsNeighborsAreKept() {
    for (int position = 0; position < POSITIONS; position++) {
      List<MemorySegment> burst = twoSetsInterleaved();
      // In the payload, or in one level of the proof. The intact shred follows later.
      MemorySegment intact = burst.get(position);
      int level = position % (ShredLayout.SET_PROOF_ENTRIES + 1);
      int offset =
          level == ShredLayout.SET_PROOF_ENTRIES
              ? 500
              : parse(intact).proofOffset() + level * ShredLayout.PROOF_ENTRY_BYTES;
      byte[] damaged = intact.toArray(ValueLayout.JAVA_BYTE);
      damaged[offset + random.nextInt(ShredLayout.PROOF_ENTRY_BYTES)] ^= 1;
      burst.add(position, MemorySegment.ofArray(damaged));

      int rejected = position;
      assertEquals(
          IntStream.range(0, burst.size())
              .mapToObj(i -> i + " " + (i == rejected ? "OTHER_ROOT" : "VERIFIED"))
              .toList(),
          verify(burst));
    }
  }

  private List<MemorySegment> twoSetsInterleaved() {
    List<MemorySegment> others = new ArrayList<>(shreds.subList(1, SET));
    others.addAll(shreds.subList(SET + 1, 2 * SET));
    Collections.shuffle(others, random);
    return new ArrayList<>(others.subList(0, POSITIONS));
  }

  private List<String> verify(List<MemorySegment> datagrams) {
    var verifier =
        new ShredVerifier(
            SlotLeaders.always(WarmUpBlocks.LEADER.publicKey()), new Ed25519Verifier());
    assertEquals(VerifyOutcome.VERIFIED, verifier.verify(parse(shreds.getFirst())));
    assertEquals(VerifyOutcome.VERIFIED, verifier.verify(parse(shreds.get(SET))));
    List<String> outcomes = new ArrayList<>();
    var burst =
        new ShredBurst(
            verifier, (outcome, _, source, _, _) -> outcomes.add(source + " " + outcome));
    for (int i = 0; i < datagrams.size(); i++) {
      burst.add(datagrams.get(i), 0, (int) datagrams.get(i).byteSize(), i, 0, 0);
    }
    burst.flush();
    return outcomes;
  }

  private static ShredView parse(MemorySegment datagram) {
    var shred = new ShredView();
    assertEquals(ShredRefusal.NONE, shred.parse(datagram, 0, (int) datagram.byteSize()));
    return shred;
  }
}
