package org.vexor.solana.transaction;

import java.util.List;
import org.apiguardian.api.API;
import org.vexor.solana.codec.WireWriter;

/// Instructions of the Compute Budget Program, in the layout of solana-compute-budget-interface.
///
/// A legacy or version 0 transaction may have each of them once. Version 1 ignores them, and has a
/// [TransactionConfig] instead. All arguments are unsigned.
@API(status = API.Status.STABLE)
public final class ComputeBudgetProgram {
  static final int REQUEST_HEAP_FRAME = 1;
  static final int SET_COMPUTE_UNIT_LIMIT = 2;
  static final int SET_COMPUTE_UNIT_PRICE = 3;
  static final int SET_LOADED_ACCOUNTS_DATA_SIZE_LIMIT = 4;

  private ComputeBudgetProgram() {}

  /// Sets the compute unit limit, which a cluster caps at 1,400,000. The priority fee is charged
  /// for the limit, not for the units consumed.
  public static Instruction setComputeUnitLimit(int units) {
    return instruction(new WireWriter(new byte[5]).u8(SET_COMPUTE_UNIT_LIMIT).u32(units));
  }

  /// Sets the priority fee per compute unit, in millionths of a lamport.
  public static Instruction setComputeUnitPrice(long microLamports) {
    return instruction(new WireWriter(new byte[9]).u8(SET_COMPUTE_UNIT_PRICE).u64(microLamports));
  }

  /// Sets the heap size of each program, which must be a multiple of 1 KiB from 32 to 256 KiB.
  public static Instruction requestHeapFrame(int bytes) {
    return instruction(new WireWriter(new byte[5]).u8(REQUEST_HEAP_FRAME).u32(bytes));
  }

  /// Limits the total size of the accounts that the transaction loads. The limit must not be 0.
  public static Instruction setLoadedAccountsDataSizeLimit(int bytes) {
    return instruction(
        new WireWriter(new byte[5]).u8(SET_LOADED_ACCOUNTS_DATA_SIZE_LIMIT).u32(bytes));
  }

  private static Instruction instruction(WireWriter data) {
    return new Instruction(
        WellKnownPrograms.COMPUTE_BUDGET, List.of(), Octets.of(data.toByteArray()));
  }
}
