package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;

final class RepairRequestTest {
  private static final long NOW_MS = RepairNode.START_MS;
  private static final Pubkey SELF = RepairNode.key(1).publicKey();
  private static final Ed25519Signer REQUESTER = new Ed25519Signer(RepairNode.key(2));

  private static byte[] request(long slot, int index, boolean orLater, int nonce) {
    return new RepairPackets(REQUESTER)
        .request(new MissingShred(slot, index, orLater), SELF, NOW_MS, nonce)
        .clone();
  }

  @Property(tries = 200)
  void readsWhatTheClientWrites(
      @ForAll @LongRange(min = 0) long slot,
      @ForAll @IntRange(min = 0) int index,
      @ForAll boolean orLater,
      @ForAll int nonce) {
    RepairRequest.Kind kind = orLater ? RepairRequest.Kind.HIGHEST : RepairRequest.Kind.SHRED;
    assertEquals(
        Optional.of(new RepairRequest(kind, REQUESTER.publicKey(), nonce, slot, index, Hash.ZERO)),
        RepairRequest.read(request(slot, index, orLater, nonce), SELF, NOW_MS));
  }

  @Property(tries = 200)
  void rejectsAWrongLengthTimeOrRecipient(
      @ForAll @IntRange(min = 0, max = 300) int length,
      @ForAll @LongRange(min = 600_001, max = 1L << 62) long skewMs) {
    byte[] request = request(5, 6, false, 7);
    boolean hasValidLength = length == request.length;
    assertEquals(
        hasValidLength,
        RepairRequest.read(Arrays.copyOf(request, length), SELF, NOW_MS).isPresent());
    assertTrue(RepairRequest.read(request, SELF, NOW_MS + skewMs).isEmpty());
    assertTrue(RepairRequest.read(request, SELF, NOW_MS - skewMs).isEmpty());
    assertTrue(RepairRequest.read(request, REQUESTER.publicKey(), NOW_MS).isEmpty());
  }

  /// Overwrites the recipient (at offset 100) and the timestamp (at offset 132) with valid values,
  /// so that the fuzzed input reaches the parser of the request's body.
  @MethodSource("packets")
  @FuzzTest
  void neverThrows(byte[] packet) {
    byte[] addressed = packet.clone();
    if (addressed.length >= 140) {
      SELF.copyTo(addressed, 100);
      System.arraycopy(request(0, 0, false, 0), 132, addressed, 132, 8);
    }
    RepairRequest.read(addressed, SELF, NOW_MS)
        .ifPresent(request -> assertTrue(request.slot() >= 0 && addressed.length >= 152));
  }

  static Stream<Arguments> packets() {
    // Tag 14 requests a shred by block ID, and tag 10 is an orphan request.
    byte[] byBlock = Arrays.copyOf(request(5, 6, false, 7), 188);
    byBlock[0] = 14;
    byte[] orphan = Arrays.copyOf(request(5, 6, false, 7), 152);
    orphan[0] = 10;
    return Stream.of(request(5, 6, false, 7), byBlock, orphan, new byte[0], new byte[188])
        .map(Arguments::of);
  }
}
