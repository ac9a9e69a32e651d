package org.vexor.turbine.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.testkit.Concurrently;
import org.vexor.testkit.Fixtures;
import org.vexor.turbine.JdkEd25519;
import org.vexor.turbine.NeedsFixtures;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

final class ShredVerifierTest {
  private final ShredView view = new ShredView();

  private static Pubkey leader(String capture) {
    if (capture.equals(ShredFixtures.FIREDANCER)) {
      return Pubkey.of(Fixtures.solanaBytes("firedancer/demo-shreds.key"), 32);
    }
    return firstLeader("validator/agave-4.2.2-slots-45-46.expected.json");
  }

  private static Pubkey firstLeader(String expectedJsonFile) {
    return Pubkey.fromBase58(ShredFixtures.json(expectedJsonFile).get(0).get("leader").asText());
  }

  private static ShredVerifier verifier(String capture) {
    return new ShredVerifier(SlotLeaders.always(leader(capture)), JdkEd25519::verify, 16);
  }

  private VerifyOutcome verify(ShredVerifier verifier, byte[] shred) {
    assertEquals(ShredRefusal.NONE, view.parse(shred, 0, shred.length));
    return verifier.verify(view);
  }

  @ParameterizedTest
  @ValueSource(strings = {ShredFixtures.AGAVE, ShredFixtures.FIREDANCER})
  void oneSignatureCheckServesASet(String capture) {
    ShredVerifier verifier = verifier(capture);
    List<byte[]> shreds = new ArrayList<>(ShredFixtures.datagrams(capture));
    Collections.shuffle(shreds, new Random(1));
    MerkleHasher hasher = new MerkleHasher();
    byte[] root = new byte[32];
    for (byte[] shred : shreds) {
      assertEquals(VerifyOutcome.VERIFIED, verify(verifier, shred));
      hasher.root(view, root, 0);
      assertEquals(Hash.of(root), Hash.of(verifier.root()));
    }
    assertEquals(8, verifier.signatureChecks());
  }

  @Test
  void verifiesShredsOfRealValidator() {
    Pubkey leader = leader(ShredFixtures.AGAVE);
    ShredVerifier verifier = new ShredVerifier(SlotLeaders.always(leader), JdkEd25519::verify);
    for (byte[] shred : ShredFixtures.datagrams(ShredFixtures.AGAVE)) {
      assertEquals(VerifyOutcome.VERIFIED, verify(verifier, shred));
    }
    assertEquals(8, verifier.signatureChecks());
  }

  @ParameterizedTest
  @ValueSource(strings = {ShredFixtures.AGAVE, ShredFixtures.FIREDANCER})
  void ignoresRetransmitterSignature(String capture) {
    ShredVerifier verifier = verifier(capture);
    byte[] resigned = ShredFixtures.datagrams(capture).getLast().clone();
    verify(verifier, resigned);
    assertTrue(view.isResigned());
    resigned[resigned.length - 1] ^= 1;
    assertEquals(VerifyOutcome.VERIFIED, verify(verifier, resigned));
    assertEquals(1, verifier.signatureChecks());
  }

  @ParameterizedTest
  @ValueSource(strings = {ShredFixtures.AGAVE, ShredFixtures.FIREDANCER})
  void corruptShredOfVerifiedSetCostsNoSignatureCheck(String capture) {
    ShredVerifier verifier = verifier(capture);
    List<byte[]> shreds = ShredFixtures.datagrams(capture);
    verify(verifier, shreds.get(0));
    byte[] damaged = shreds.get(1).clone();
    damaged[500] ^= 1;
    assertEquals(VerifyOutcome.OTHER_ROOT, verify(verifier, damaged));
    assertEquals(VerifyOutcome.VERIFIED, verify(verifier, shreds.get(1)));
    assertEquals(1, verifier.signatureChecks());
  }

  @ParameterizedTest
  @ValueSource(strings = {ShredFixtures.AGAVE, ShredFixtures.FIREDANCER})
  void aBadSignatureIsCheckedOnceAndDoesNotDisturbTheSet(String capture) {
    ShredVerifier verifier = verifier(capture);
    List<byte[]> shreds = ShredFixtures.datagrams(capture);
    byte[] forged = shreds.get(2).clone();
    forged[10] ^= 1;
    assertEquals(VerifyOutcome.BAD_SIGNATURE, verify(verifier, forged));
    assertEquals(VerifyOutcome.VERIFIED, verify(verifier, shreds.get(0)));
    assertEquals(VerifyOutcome.BAD_SIGNATURE, verify(verifier, forged));
    assertEquals(VerifyOutcome.VERIFIED, verify(verifier, shreds.get(3)));
    assertEquals(2, verifier.signatureChecks());
  }

  @ParameterizedTest
  @ValueSource(strings = {ShredFixtures.AGAVE, ShredFixtures.FIREDANCER})
  void rejectsShredOfAnotherLeader(String capture) {
    SlotLeaders actualLeader = SlotLeaders.always(leader(capture));
    ShredVerifier matchingVerifier = new ShredVerifier(actualLeader, JdkEd25519::verify);
    assertEquals(
        VerifyOutcome.VERIFIED,
        verify(matchingVerifier, ShredFixtures.datagrams(capture).getFirst()));
    ShredVerifier otherLeaderVerifier =
        new ShredVerifier(
            SlotLeaders.always(firstLeader("alpenglow/tower.json")), JdkEd25519::verify);
    assertEquals(
        VerifyOutcome.BAD_SIGNATURE,
        verify(otherLeaderVerifier, ShredFixtures.datagrams(capture).getFirst()));
  }

  @Test
  void reportsUnknownLeaderAndLegacyShred() {
    assertUnverifiable(ShredFixtures.AGAVE, ShredFixtures.legacyShred());
  }

  @Test
  void reportsUnknownLeaderAndMainnetLegacyShred() {
    assertUnverifiable(
        ShredFixtures.FIREDANCER, Fixtures.solanaBytes("radiance/mainnet-slot0-d000.bin"));
  }

  private void assertUnverifiable(String capture, byte[] legacy) {
    ShredVerifier verifier = new ShredVerifier((slot, target) -> false, JdkEd25519::verify);
    assertEquals(
        VerifyOutcome.UNKNOWN_LEADER,
        verify(verifier, ShredFixtures.datagrams(capture).getFirst()));
    assertEquals(VerifyOutcome.NO_ROOT, verify(verifier, legacy));
    assertEquals(0, verifier.signatureChecks());
  }

  @Test
  void oldGeometriesAreVerifiedToo() {
    ShredVerifier verifier =
        new ShredVerifier(
            SlotLeaders.always(leader(ShredFixtures.AGAVE)), (m, o, l, s, so, k, ko) -> true);
    for (String name :
        List.of(
            "sig/merkle_proof_test_shreds_34_data_34_code.bin",
            "sig/mainnet_recovery_284737905.recovered.bin")) {
      for (byte[] shred : ShredFixtures.datagrams(name)) {
        assertEquals(VerifyOutcome.VERIFIED, verify(verifier, shred));
      }
    }
    assertEquals(2, verifier.signatureChecks());
  }

  @Test
  void rejectsCacheSizeThatIsNotPowerOfTwo() {
    Pubkey leaderKey = Pubkey.of(new byte[Pubkey.LENGTH]);
    assertThrows(
        IllegalArgumentException.class,
        () -> new ShredVerifier(SlotLeaders.always(leaderKey), JdkEd25519::verify, 12));
  }

  /// A verifier with a small cache must give the same results as uncached verification, whatever
  /// the order of the shreds and however they are corrupted.
  @Property(tries = 6)
  void cacheNeverChangesTheResult(@ForAll long seed) {
    compareWithUncached(ShredFixtures.AGAVE, seed);
  }

  @AddLifecycleHook(NeedsFixtures.class)
  @Property(tries = 6)
  void cacheNeverChangesTheResultForFiredancer(@ForAll long seed) {
    compareWithUncached(ShredFixtures.FIREDANCER, seed);
  }

  private void compareWithUncached(String capture, long seed) {
    Random random = new Random(seed);
    List<byte[]> shreds = ShredFixtures.datagrams(capture);
    byte[] key = leader(capture).bytes();
    MerkleHasher hasher = new MerkleHasher();
    ShredVerifier verifier =
        new ShredVerifier(SlotLeaders.always(leader(capture)), JdkEd25519::verify, 4);
    byte[] root = new byte[32];
    for (int i = 0; i < 60; i++) {
      byte[] shred = shreds.get(random.nextInt(shreds.size())).clone();
      if (random.nextInt(3) == 0) {
        shred[random.nextInt(shred.length)] ^= (byte) (1 << random.nextInt(8));
      }
      if (view.parse(shred, 0, shred.length) != ShredRefusal.NONE || view.isLegacy()) {
        continue;
      }
      hasher.root(view, root, 0);
      boolean isValid = JdkEd25519.verify(root, 0, 32, shred, 0, key, 0);
      assertEquals(isValid, verifier.verify(view) == VerifyOutcome.VERIFIED);
    }
  }

  @Test
  void aSharedVerifierAcceptsExactlyTheAuthenticShreds() {
    var verifier =
        new ShredVerifier(SlotLeaders.always(leader(ShredFixtures.AGAVE)), new Ed25519Verifier());
    List<byte[]> shreds = ShredFixtures.datagrams(ShredFixtures.AGAVE);
    Concurrently.run(
        4,
        thread -> {
          var ownView = new ShredView();
          for (int i = 0; i < 5_000; i++) {
            byte[] shred = shreds.get(i % shreds.size()).clone();
            shred[500] ^= (byte) (thread % 2);
            assertEquals(ShredRefusal.NONE, ownView.parse(shred, 0, shred.length));
            assertEquals(thread % 2 == 0, verifier.verify(ownView) == VerifyOutcome.VERIFIED);
          }
        });
  }
}
