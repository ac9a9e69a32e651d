package org.vexor.runtime.filter;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.TransactionView;

/// Selects a top-level instruction by its program and its data.
///
/// @param comparisons the bytes that the data must all contain
/// @param dataSize the exact size of the data; empty to match any
@API(status = API.Status.STABLE)
public record InstructionFilter(
    Pubkey program, List<InstructionFilter.Memcmp> comparisons, OptionalLong dataSize) {
  private static final int MAX_COMPARISONS = 4;
  private static final int MAX_COMPARED_BYTES = 128;

  /// Bytes at an offset of the instruction's data. Data that ends before them does not match.
  public record Memcmp(long offset, Octets bytes) {
    /// @throws IllegalArgumentException if `offset` is negative, or `bytes` is empty or too long
    public Memcmp {
      if (offset < 0 || bytes.length() == 0 || bytes.length() > MAX_COMPARED_BYTES) {
        throw new IllegalArgumentException(
            "a memcmp needs an offset, and 1 to %d bytes".formatted(MAX_COMPARED_BYTES));
      }
    }

    private boolean matches(byte[] source, int dataOffset, int dataLength) {
      boolean isMatch = offset <= dataLength - bytes.length();
      for (int i = 0; isMatch && i < bytes.length(); i++) {
        isMatch = bytes.at(i) == Byte.toUnsignedInt(source[dataOffset + (int) offset + i]);
      }
      return isMatch;
    }
  }

  /// @throws IllegalArgumentException if there are too many comparisons
  public InstructionFilter {
    if (comparisons.size() > MAX_COMPARISONS) {
      throw new IllegalArgumentException(
          "too many memcmp for one instruction: the limit is " + MAX_COMPARISONS);
    }
    comparisons = List.copyOf(comparisons);
  }

  /// Returns a filter for every instruction of a program.
  public static InstructionFilter of(Pubkey program) {
    return new InstructionFilter(program, List.of(), OptionalLong.empty());
  }

  /// Returns a copy that also requires these bytes at an offset of the data.
  ///
  /// @throws IllegalArgumentException beyond four comparisons, each of 1 to 128 bytes
  public InstructionFilter withBytes(int offset, byte[] bytes) {
    var added = new Memcmp(offset, Octets.of(bytes));
    return new InstructionFilter(
        program, Stream.concat(comparisons.stream(), Stream.of(added)).toList(), dataSize);
  }

  /// Returns a copy that requires data of exactly this size.
  public InstructionFilter withDataSize(int size) {
    return new InstructionFilter(program, comparisons, OptionalLong.of(size));
  }

  /// Tests the cursor's current instruction. A program is never loaded from a lookup table.
  boolean matches(TransactionView transaction, InstructionCursor instruction) {
    byte[] source = transaction.bytes();
    boolean isMatch =
        instruction.programIndex() < transaction.accountCount()
            && program.matches(source, transaction.accountOffset(instruction.programIndex()))
            && dataSize.orElse(instruction.dataLength()) == instruction.dataLength();
    for (int i = 0; isMatch && i < comparisons.size(); i++) {
      isMatch =
          comparisons.get(i).matches(source, instruction.dataOffset(), instruction.dataLength());
    }
    return isMatch;
  }
}
