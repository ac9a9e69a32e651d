package org.vexor.solana.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// Tests the limits of Agave's runtime at their boundaries. Version -1 is legacy.
final class TransactionSanitizerTest {
  private static TransactionRefusal sanitize(
      int version, int instructions, int instructionAccounts, TransactionConfig config) {
    var instruction =
        new CompiledInstruction(1, Octets.of(new byte[instructionAccounts]), Octets.EMPTY);
    var message =
        new Message(
            version,
            1,
            0,
            1,
            List.of(Pubkey.ZERO, WellKnownPrograms.COMPUTE_BUDGET),
            Hash.ZERO,
            Collections.nCopies(instructions, instruction),
            List.of(),
            config);
    return new Transaction(List.of(Signature.of(new byte[Signature.LENGTH])), message).sanitize();
  }

  @ParameterizedTest
  @CsvSource({
    "-1, 64, 0, NONE", "0, 64, 0, NONE", "1, 64, 0, NONE",
    "-1, 65, 0, TOO_MANY_INSTRUCTIONS", "0, 65, 0, TOO_MANY_INSTRUCTIONS",
        "1, 65, 0, TOO_MANY_INSTRUCTIONS",
    "-1, 1, 255, NONE", "0, 1, 255, NONE", "1, 1, 255, NONE",
    "-1, 1, 256, TOO_MANY_ACCOUNTS", "0, 1, 256, TOO_MANY_ACCOUNTS"
  })
  void limitsInstructionsInEveryVersion(
      int version, int instructions, int accounts, TransactionRefusal expected) {
    assertEquals(expected, sanitize(version, instructions, accounts, TransactionConfig.NONE));
  }

  @ParameterizedTest
  @CsvSource({
    "31744, CONFIG_MASK",
    "32768, NONE",
    "32769, CONFIG_MASK",
    "262144, NONE",
    "263168, CONFIG_MASK",
    "-1024, CONFIG_MASK"
  })
  void limitsTheHeapSizeOfVersion1(int heapBytes, TransactionRefusal expected) {
    var config =
        TransactionConfig.of(
            OptionalLong.of(1), OptionalInt.of(2), OptionalInt.of(3), OptionalInt.of(heapBytes));
    assertEquals(expected, sanitize(1, 1, 0, config));
  }
}
