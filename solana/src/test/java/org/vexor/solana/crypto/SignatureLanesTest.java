package org.vexor.solana.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.crypto.lanes.EquationLanes;

/// Vectorized verification must agree with the scalar provider. Requires `--add-modules
/// jdk.incubator.vector`, and uses the CPU's lane count.
final class SignatureLanesTest {
  private static final int SIGNATURES = 96;

  private final Ed25519Verifier scalarVerifier = new Ed25519Verifier();
  private final Random random = new Random(8032);
  private SignatureLanes lanes;

  @BeforeEach
  void open() {
    var equation = EquationLanes.open(1);
    assumeTrue(equation.isPresent(), "the JVM was started without jdk.incubator.vector");
    lanes = new SignatureLanes(equation.get());
  }

  @Test
  void matchesScalarVerifierOnValidAndCorruptSignatures() {
    var batch = new ArrayList<SignedMessage>();
    for (int i = 0; i < SIGNATURES; i++) {
      SignedMessage good = signed(random.nextInt(300));
      batch.add(i % 2 == 0 ? good : corrupt(good, i));
    }
    assertTrue(verifyAndCompare(batch) >= SIGNATURES / 2);
  }

  @Test
  void matchesScalarVerifierOnEdgeCasePoints() {
    var batch = new ArrayList<SignedMessage>();
    for (int i = 0; i < 2 * SIGNATURES; i++) {
      SignedMessage good = signed(40);
      byte[] signature = good.signature().clone();
      byte[] key = good.key().clone();
      byte[] changed = i % 2 == 0 ? signature : key;
      switch (i / 2 % 6) {
        case 0 -> random.nextBytes(key); // about half of these are on the curve
        case 1 -> Arrays.fill(changed, 0, 32, (byte) 0);
        case 2 -> Arrays.fill(changed, 0, 32, (byte) 0xff); // non-canonical
        case 3 -> changed[31] ^= (byte) 0x80; // negates x
        case 4 -> Arrays.fill(signature, 32, 64, (byte) i); // usually exceeds the group order
        default -> System.arraycopy(key, 0, signature, 0, 32);
      }
      batch.add(new SignedMessage(good.message(), 0, good.messageLength(), signature, 0, key, 0));
    }
    verifyAndCompare(batch);
  }

  @Test
  void usesTheCofactorlessEquationForMixedOrderPoints() throws Exception {
    List<SignedMessage> valid = MixedOrderSignatures.generate(true);
    assertEquals(valid.size(), verifyAndCompare(valid));
    assertEquals(0, verifyAndCompare(MixedOrderSignatures.generate(false)));
  }

  @Test
  void lanesAreIndependent() {
    for (int good = 0; good < lanes.width(); good++) {
      var batch = new ArrayList<SignedMessage>();
      for (int i = 0; i < lanes.width(); i++) {
        batch.add(i == good ? signed(10) : corrupt(signed(10), i));
      }
      assertEquals(1 << good, lanes.verify(batch, 0));
    }
    assertEquals(1, lanes.verify(List.of(signed(10)), 0), "one alone");
  }

  /// Asserts agreement with the scalar verifier, and returns the number of valid signatures.
  private int verifyAndCompare(List<SignedMessage> batch) {
    int sum = 0;
    for (int first = 0; first < batch.size(); first += lanes.width()) {
      int good = lanes.verify(batch, first);
      for (int i = first; i < Math.min(batch.size(), first + lanes.width()); i++) {
        boolean expected = scalarVerifier.verify(batch.get(i));
        assertEquals(expected, ((good >>> (i - first)) & 1) == 1, "signature " + i);
        sum += expected ? 1 : 0;
      }
    }
    return sum;
  }

  private SignedMessage signed(int length) {
    byte[] seed = new byte[Keypair.SEED_LENGTH];
    random.nextBytes(seed);
    byte[] message = new byte[length];
    random.nextBytes(message);
    Keypair keypair = Keypair.fromSeed(seed);
    return SignedMessage.of(message, keypair.sign(message), keypair.publicKey());
  }

  private SignedMessage corrupt(SignedMessage good, int which) {
    byte[] message = Arrays.copyOf(good.message(), good.messageLength() + 1);
    byte[] signature = good.signature().clone();
    byte[] key = good.key().clone();
    byte[] changed =
        switch (which % 3) {
          case 0 -> message;
          case 1 -> signature;
          default -> key;
        };
    changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
    return new SignedMessage(message, 0, good.messageLength(), signature, 0, key, 0);
  }
}
