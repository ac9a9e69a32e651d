package org.vexor.solana.transaction;

import static org.vexor.solana.transaction.ComputeBudgetProgram.REQUEST_HEAP_FRAME;
import static org.vexor.solana.transaction.ComputeBudgetProgram.SET_COMPUTE_UNIT_LIMIT;
import static org.vexor.solana.transaction.ComputeBudgetProgram.SET_COMPUTE_UNIT_PRICE;
import static org.vexor.solana.transaction.ComputeBudgetProgram.SET_LOADED_ACCOUNTS_DATA_SIZE_LIMIT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireReader;

/// Derives the priority fee of a sanitized message from its Compute Budget instructions or its
/// version 1 configuration, by the rules of Agave's compute-budget-instruction crate. Thread-safe.
public final class ComputeBudget {
  private static final long MAX_UNITS = 1_400_000;
  private static final long DEFAULT_UNITS = 200_000;
  private static final long DEFAULT_BUILTIN_UNITS = 3_000;
  private static final BigInteger MICRO_LAMPORTS_PER_LAMPORT = BigInteger.valueOf(1_000_000);

  /// The programs with the lower default limit (Agave's builtins-default-costs). The Vote Program
  /// has the higher one since it manages BLS keys.
  private static final Set<Pubkey> BUILTINS =
      Stream.of(
              WellKnownPrograms.SYSTEM.toString(),
              WellKnownPrograms.COMPUTE_BUDGET.toString(),
              "BPFLoader1111111111111111111111111111111111",
              "BPFLoader2111111111111111111111111111111111",
              "BPFLoaderUpgradeab1e11111111111111111111111",
              "LoaderV411111111111111111111111111111111111",
              "KeccakSecp256k11111111111111111111111111111",
              "Ed25519SigVerify111111111111111111111111111")
          .map(Pubkey::fromBase58)
          .collect(Collectors.toUnmodifiableSet());

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /// The priority fee, or a transaction error.
  public sealed interface Result {}

  /// A budget that a leader accepts.
  ///
  /// @param priorityFeeLamports unsigned
  public record Valid(long priorityFeeLamports) implements Result {}

  /// A budget for which a leader drops the transaction.
  ///
  /// @param error the transaction error
  /// @param failsSanitization whether an instruction is malformed or repeated; a value that is out
  ///   of range is only detected before execution
  public record Invalid(JsonNode error, boolean failsSanitization) implements Result {}

  private record Request(int instructionIndex, long value) {}

  private ComputeBudget() {}

  /// Validates the message's budget, and computes its priority fee.
  public static Result of(Message message) {
    if (message.version() == 1) {
      return new Valid(message.config().priorityFeeLamports().orElse(0));
    }
    Map<Integer, Request> byTag = new HashMap<>();
    long defaultUnits = 0;
    for (int i = 0; i < message.instructions().size(); i++) {
      CompiledInstruction instruction = message.instructions().get(i);
      Pubkey program = message.accounts().get(instruction.programIndex());
      defaultUnits += BUILTINS.contains(program) ? DEFAULT_BUILTIN_UNITS : DEFAULT_UNITS;
      if (!program.equals(WellKnownPrograms.COMPUTE_BUDGET)) {
        continue;
      }
      var data = new WireReader(instruction.data().shared());
      int tag = data.u8();
      long value = tag == SET_COMPUTE_UNIT_PRICE ? data.u64() : Integer.toUnsignedLong(data.u32());
      if (!data.ok() || tag < REQUEST_HEAP_FRAME || tag > SET_LOADED_ACCOUNTS_DATA_SIZE_LIMIT) {
        return new Invalid(invalidData(i), true);
      }
      if (byTag.put(tag, new Request(i, value)) != null) {
        return new Invalid(JSON.objectNode().put("DuplicateInstruction", i), true);
      }
    }
    return evaluate(byTag, defaultUnits);
  }

  private static Result evaluate(Map<Integer, Request> byTag, long defaultUnits) {
    Request heap = byTag.get(REQUEST_HEAP_FRAME);
    if (heap != null && !TransactionSanitizer.isValidHeapSize(heap.value())) {
      return new Invalid(invalidData(heap.instructionIndex()), false);
    }
    Request dataLimit = byTag.get(SET_LOADED_ACCOUNTS_DATA_SIZE_LIMIT);
    if (dataLimit != null && dataLimit.value() == 0) {
      return new Invalid(JSON.textNode("InvalidLoadedAccountsDataSizeLimit"), false);
    }
    Request price = byTag.get(SET_COMPUTE_UNIT_PRICE);
    if (price == null) {
      return new Valid(0);
    }
    Request limit = byTag.get(SET_COMPUTE_UNIT_LIMIT);
    long units = Math.min(limit == null ? defaultUnits : limit.value(), MAX_UNITS);
    // The fee is rounded up, and saturates at the maximum unsigned 64-bit integer.
    BigInteger fee =
        new BigInteger(Long.toUnsignedString(price.value()))
            .multiply(BigInteger.valueOf(units))
            .add(MICRO_LAMPORTS_PER_LAMPORT.subtract(BigInteger.ONE))
            .divide(MICRO_LAMPORTS_PER_LAMPORT);
    return new Valid(fee.bitLength() > Long.SIZE ? -1 : fee.longValue());
  }

  private static JsonNode invalidData(int instructionIndex) {
    ObjectNode error = JSON.objectNode();
    error.putArray("InstructionError").add(instructionIndex).add("InvalidInstructionData");
    return error;
  }
}
