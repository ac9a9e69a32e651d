package org.vexor.solana.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ComputeBudgetProgramTest {
  /// The expected bytes are the output of solders 0.29.0, which wraps solana-sdk's builders.
  @Test
  void encodesAsSolanaSdk() {
    assertEncoding("0100000400", ComputeBudgetProgram.requestHeapFrame(256 << 10));
    assertEncoding("02c05c1500", ComputeBudgetProgram.setComputeUnitLimit(1_400_000));
    assertEncoding("03feffffffffffffff", ComputeBudgetProgram.setComputeUnitPrice(-2));
    assertEncoding("0400000100", ComputeBudgetProgram.setLoadedAccountsDataSizeLimit(64 << 10));
  }

  private static void assertEncoding(String hex, Instruction instruction) {
    assertEquals("ComputeBudget111111111111111111111111111111", instruction.program().toString());
    assertEquals(List.of(), instruction.accounts());
    assertEquals(hex, instruction.data().toString());
  }
}
