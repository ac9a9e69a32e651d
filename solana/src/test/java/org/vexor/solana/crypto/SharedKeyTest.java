package org.vexor.solana.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.solana.Signature;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Concurrently;

/// Signers and verifiers that threads share, and inputs that change during a call.
final class SharedKeyTest {
  private static final int THREADS = 4;
  private static final int ROUNDS = 100;
  private static final Keypair KEY = Keypair.fromSeed(new byte[Keypair.SEED_LENGTH]);

  static List<Named<Function<byte[], ?>>> signers() {
    return List.of(
        Named.of("native", new Ed25519Signer(KEY)::sign),
        Named.of("JDK", Ed25519Signer.ofJdk(KEY)::sign),
        Named.of("TransactionSigner", TransactionSigner.of(KEY)::sign),
        Named.of("Keypair", KEY::sign),
        Named.of("BLS", BlsSecretKey.derive(KEY)::sign));
  }

  /// Long enough that calls overlap even with the native provider.
  private static byte[] message(int number) {
    byte[] message = new byte[32_768];
    message[0] = (byte) number;
    return message;
  }

  @ParameterizedTest
  @MethodSource("signers")
  void aSharedSignerGivesTheSignaturesOfOneThread(Function<byte[], ?> signer) {
    List<?> expected = IntStream.range(0, THREADS).mapToObj(i -> signer.apply(message(i))).toList();
    Concurrently.run(
        THREADS,
        thread -> {
          for (int i = 0; i < ROUNDS; i++) {
            assertEquals(expected.get(thread), signer.apply(message(thread)));
          }
        });
  }

  @ParameterizedTest
  @MethodSource("signers")
  void aMessageThatChangesIsSignedInOneOfItsStates(Function<byte[], ?> signer) {
    Set<?> expected = Set.of(signer.apply(message(0)), signer.apply(message(1)));
    byte[] message = message(0);
    repeatWhileChanging(
        () -> message[0] ^= 1, () -> assertTrue(expected.contains(signer.apply(message))));
  }

  @Test
  void aSharedVerifierAcceptsExactlyTheValidSignatures() {
    var verifier = new Ed25519Verifier();
    Signature signature = KEY.sign(message(0));
    Concurrently.run(
        THREADS,
        thread -> {
          for (int i = 0; i < ROUNDS; i++) {
            assertEquals(
                thread % 2 == 0, verifier.verify(message(thread % 2), signature, KEY.publicKey()));
          }
        });
  }

  @Test
  void aKeyThatChangesIsNotCachedAsAnother() {
    byte[] message = message(0);
    byte[] signature = KEY.sign(message).bytes();
    byte[] otherKey = KEY.publicKey().bytes();
    otherKey[0] ^= 1;
    byte[] key = otherKey.clone();
    repeatWhileChanging(
        () -> key[0] ^= 1,
        () -> {
          var verifier = new Ed25519Verifier();
          boolean _ = verifier.verify(message, 0, message.length, signature, 0, key, 0);
          assertFalse(verifier.verify(message, 0, message.length, signature, 0, otherKey, 0));
        });
  }

  private static void repeatWhileChanging(Runnable change, Runnable check) {
    var isDone = new AtomicBoolean();
    Thread.ofPlatform()
        .start(
            () -> {
              while (!isDone.get()) {
                change.run();
              }
            });
    try {
      for (int i = 0; i < ROUNDS; i++) {
        check.run();
      }
    } finally {
      isDone.set(true);
    }
  }
}
