package org.vexor.solana.bls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;

/// The known answers were generated independently with blst 0.3.17.
final class BlsTest {
  private static final byte[] NOTARIZATION = hex("01010b6b1b00000000" + "aa".repeat(32) + "adc3");
  private static final byte[] FALLBACK = hex("04010b6b1b00000000" + "aa".repeat(32) + "adc3");

  private final BlsSecretKey first = BlsSecretKey.generate(filled(32, 1));
  private final BlsSecretKey second = BlsSecretKey.generate(filled(32, 2));

  private static byte[] hex(String toHex) {
    return HexFormat.of().parseHex(toHex);
  }

  private static byte[] filled(int length, int value) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  private static String toHex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void keyDerivationMatchesAgave() {
    assertEquals(
        "95a254501b7733239ed3cec4d56737977bd09ede881d8a234560e83e5525017add3b1dcc3eabfb85e12a4131b19c253b",
        toHex(first.publicKey().bytes()));
    assertEquals(
        "ac80a5e08c712d5f08f0306ad743f7d8c215d982489b84a1d6ba805733d94c006e8938f9089a75db3ffa135af33bc69a",
        toHex(second.publicKey().bytes()));
    assertEquals(
        "8e4ce731bda5098e8cf11dc19d4f2bf263b3a3a5e18364a918842dd31131d55edc991d9351a5c24de207ad9ac7de7b0e",
        toHex(BlsSecretKey.derive(Keypair.fromSeed(filled(32, 3))).publicKey().bytes()));
    assertThrows(
        IllegalArgumentException.class, () -> BlsSecretKey.generate(new byte[31]), "too short");
  }

  @Test
  void signaturesMatchAgave() {
    BlsSignature signature = first.sign(NOTARIZATION);
    assertEquals(
        "93ac48897948988d577b10d7802ca7ecc7cceb3601f33febb5612329f3fca5c169a9da462711dc00cdc532cf2a6483940dae7e784bed77ef5c6661f2c24abe62e39a0a1320fcdc4b75a868d5f8d3250c6377eea1a81f493a2916406e1524e6b5",
        toHex(signature.compressed()));
    assertTrue(signature.verifies(first.publicKey(), NOTARIZATION));
    assertFalse(signature.verifies(second.publicKey(), NOTARIZATION), "another's key");
    assertFalse(signature.verifies(first.publicKey(), FALLBACK), "another message");
  }

  @Test
  void proofOfPossessionIsBoundToVoteAccount() {
    Pubkey account = Pubkey.of(filled(32, 7));
    BlsSignature proof = first.provePossession(account);
    assertEquals(
        "8dee7fb629e33cc64f1f57f0a2c578cf67a4e8a7db978f359c7416a9897ed7bf36d79671ce68f9d921f9e2da93a365580528f05797701be7061fc0189fc36199dcfc5364b98ee993df0c19d017389aa9ba2ee416cea0d6cc1a917c924a019790",
        toHex(proof.compressed()));
    assertTrue(proof.provesPossession(first.publicKey(), account));
    assertFalse(proof.provesPossession(first.publicKey(), Pubkey.of(filled(32, 8))));
    assertFalse(proof.provesPossession(second.publicKey(), account));
  }

  @Test
  void aggregateSignatureVerifiesAgainstAggregateKey() {
    BlsSignature sum = sum(first.sign(NOTARIZATION), second.sign(NOTARIZATION));
    assertEquals(
        "83b84ae7713639953e4324643f74d2189c2672d9361fef27dec82ee72389b1ac7133d2616bbdff4dc3ea888c1104c9bc199de125e4ab2ae9692177827a63abd12915a49f6fead621052e41c7275cbf8746379b232c8025b7f7f8a53a529eeade",
        toHex(sum.compressed()));
    var keys = new KeySum();
    keys.add(first.publicKey());
    keys.add(second.publicKey());
    BlsPublicKey both = keys.key().orElseThrow();
    assertTrue(sum.verifies(both, NOTARIZATION));
    assertFalse(sum.verifies(first.publicKey(), NOTARIZATION), "one of two");

    var other = new KeySum();
    other.add(second.publicKey());
    assertEquals(Optional.of(first.publicKey()), keys.without(other).key());
    assertEquals(Optional.of(both), keys.key(), "a sum stays as it is when another is taken off");
    assertEquals(Optional.empty(), keys.without(keys).key());
    assertEquals(Optional.empty(), BlsSignature.sum(List.of()));
  }

  @Test
  void aggregateSignatureCoversTwoMessages() {
    BlsSignature sum = sum(first.sign(NOTARIZATION), second.sign(FALLBACK));
    assertEquals(
        "aa62aabc7e216c2721fb844af81df8861415c8aabbddd74f6b1a7f5a152b898836ca489cc0e9626af3a306cd19cb4c2f03d54ebfa7033a3f5ecc38fd3817985e0b0e2a35dbd5f3f3a2d20bc49ec4a12edafe2abc876630a7d85d07a8b2df1de6",
        toHex(sum.compressed()));
    assertTrue(sum.verifies(first.publicKey(), NOTARIZATION, second.publicKey(), FALLBACK));
    assertFalse(sum.verifies(second.publicKey(), NOTARIZATION, first.publicKey(), FALLBACK));
  }

  private static BlsSignature sum(BlsSignature... signatures) {
    return BlsSignature.sum(List.of(signatures)).orElseThrow();
  }

  @Test
  void parsesCompressedAndUncompressedSignatures() {
    BlsSignature signature = first.sign(NOTARIZATION);
    assertEquals(Optional.of(signature), BlsSignature.parse(signature.bytes()));
    assertEquals(Optional.of(signature), BlsSignature.parse(signature.compressed()));
    assertEquals(BlsSignature.LENGTH, signature.bytes().length);
  }

  @Test
  void rejectsInvalidPoints() {
    byte[] zero = new byte[BlsPublicKey.LENGTH];
    zero[0] = (byte) 0xc0;
    assertEquals(Optional.empty(), BlsPublicKey.parse(zero), "zero verifies anything");
    byte[] outside = new byte[BlsPublicKey.LENGTH];
    outside[0] = (byte) 0x80;
    outside[47] = 4; // on the curve, but outside the subgroup
    assertEquals(Optional.empty(), BlsPublicKey.parse(outside));
    assertEquals(Optional.empty(), BlsPublicKey.parse(new byte[BlsPublicKey.LENGTH]));
    assertEquals(Optional.empty(), BlsPublicKey.parse(new byte[0]));
    assertEquals(Optional.empty(), BlsSignature.parse(new byte[BlsSignature.LENGTH]));
    assertEquals(Optional.empty(), BlsSignature.parse(filled(BlsSignature.COMPRESSED_LENGTH, 255)));
    assertThrows(IllegalArgumentException.class, () -> BlsPublicKey.fromBase58("1111"));
  }

  @FuzzTest
  void anyInputRoundTripsOrIsRejected(byte[] bytes) {
    for (int length : new int[] {BlsPublicKey.LENGTH, BlsSignature.COMPRESSED_LENGTH, 192}) {
      byte[] sized = Arrays.copyOf(bytes, length);
      BlsPublicKey.parse(sized).ifPresent(key -> assertEquals(toHex(sized), toHex(key.bytes())));
      BlsSignature.parse(sized)
          .ifPresent(
              signature ->
                  assertEquals(
                      toHex(sized),
                      toHex(length == 192 ? signature.bytes() : signature.compressed())));
    }
  }
}
