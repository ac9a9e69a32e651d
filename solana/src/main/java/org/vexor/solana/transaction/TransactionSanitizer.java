package org.vexor.solana.transaction;

import java.util.Arrays;

/// Applies solana-sdk's message sanitization rules, those of SIMD-0385 for version 1, and the
/// limits of Agave's runtime (runtime-transaction/src/transaction_limits.rs) to a parsed view.
///
/// The number of accounts that a transaction may lock depends on the cluster's features, so it is
/// left to preflight and the leader. Version 1's size allows fewer than the highest limit, 128.
///
/// It allocates its cursors: the cost is negligible next to signature verification.
final class TransactionSanitizer {
  private static final int MAX_ACCOUNTS = 256; // an account index is one byte
  private static final int MAX_INSTRUCTIONS = 64;
  private static final int MAX_INSTRUCTION_ACCOUNTS = 255;
  private static final int HEAP_MASK_BIT = 1 << 4;
  private static final int HEAP_UNIT_BYTES = 1 << 10;
  private static final int MIN_HEAP_BYTES = 32 << 10;
  private static final int MAX_HEAP_BYTES = 256 << 10;

  private TransactionSanitizer() {}

  static TransactionRefusal check(TransactionView view) {
    boolean v1 = view.version() == 1;
    if (view.length() > (v1 ? TransactionView.MAXIMUM_BYTES_V1 : TransactionView.MAXIMUM_BYTES)) {
      return TransactionRefusal.TOO_LONG;
    }
    int required = view.requiredSignatures();
    if (required == 0 || view.signatureCount() != required) {
      return TransactionRefusal.SIGNATURE_COUNT;
    }
    if (required + view.readonlyUnsigned() > view.accountCount()) {
      return TransactionRefusal.TOO_FEW_ACCOUNTS;
    }
    if (view.readonlySigned() >= required) {
      return TransactionRefusal.NO_WRITABLE_SIGNER;
    }
    if (v1) {
      TransactionRefusal limits = checkV1(view);
      if (limits != TransactionRefusal.NONE) {
        return limits;
      }
    }
    int accounts = view.accountCount();
    LookupCursor lookup = new LookupCursor().wrap(view);
    while (lookup.next()) {
      int loaded = lookup.writableCount() + lookup.readonlyCount();
      if (loaded == 0) {
        return TransactionRefusal.EMPTY_LOOKUP;
      }
      accounts += loaded;
    }
    if (accounts > MAX_ACCOUNTS) {
      return TransactionRefusal.TOO_MANY_ACCOUNTS;
    }
    TransactionRefusal refusal = checkIndexes(view, accounts);
    // The runtime's rules come last, so that gossip, which does not apply them, can ignore them.
    if (refusal == TransactionRefusal.NONE) {
      refusal = checkRuntimeLimits(view);
    }
    return refusal == TransactionRefusal.NONE ? checkDistinct(view) : refusal;
  }

  private static TransactionRefusal checkV1(TransactionView view) {
    if (view.requiredSignatures() > TransactionView.V1_MAX_SIGNATURES) {
      return TransactionRefusal.SIGNATURE_COUNT;
    }
    return view.hasKnownConfigMask() ? TransactionRefusal.NONE : TransactionRefusal.CONFIG_MASK;
  }

  private static TransactionRefusal checkIndexes(TransactionView view, int accounts) {
    byte[] bytes = view.bytes();
    InstructionCursor instruction = new InstructionCursor().wrap(view);
    while (instruction.next()) {
      if (instruction.programIndex() == 0 || instruction.programIndex() >= view.accountCount()) {
        return TransactionRefusal.PROGRAM_INDEX;
      }
      int last = instruction.accountsOffset() + instruction.accountCount();
      for (int at = instruction.accountsOffset(); at < last; at++) {
        if ((bytes[at] & 0xff) >= accounts) {
          return TransactionRefusal.ACCOUNT_INDEX;
        }
      }
    }
    return TransactionRefusal.NONE;
  }

  private static TransactionRefusal checkRuntimeLimits(TransactionView view) {
    if (view.instructionCount() > MAX_INSTRUCTIONS) {
      return TransactionRefusal.TOO_MANY_INSTRUCTIONS;
    }
    InstructionCursor instruction = new InstructionCursor().wrap(view);
    while (instruction.next()) {
      if (instruction.accountCount() > MAX_INSTRUCTION_ACCOUNTS) {
        return TransactionRefusal.TOO_MANY_ACCOUNTS;
      }
    }
    if ((view.configMask() & HEAP_MASK_BIT) != 0) {
      if (!isValidHeapSize(view.configWords().getLast())) { // the highest known bit
        return TransactionRefusal.CONFIG_MASK;
      }
    }
    return TransactionRefusal.NONE;
  }

  static boolean isValidHeapSize(long bytes) {
    return bytes >= MIN_HEAP_BYTES && bytes <= MAX_HEAP_BYTES && bytes % HEAP_UNIT_BYTES == 0;
  }

  private static TransactionRefusal checkDistinct(TransactionView view) {
    byte[] bytes = view.bytes();
    // Quadratic, but the size limit has been checked, and fewer than 128 keys fit in 4096 bytes.
    for (int i = 1; i < view.accountCount(); i++) {
      int key = view.accountOffset(i);
      for (int j = 0; j < i; j++) {
        int other = view.accountOffset(j);
        if (Arrays.equals(bytes, key, key + 32, bytes, other, other + 32)) {
          return TransactionRefusal.DUPLICATE_ACCOUNT;
        }
      }
    }
    return TransactionRefusal.NONE;
  }
}
