package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/// Formats a transaction error with Agave's wording, which comes from the `Display` implementations
/// in the Rust crates solana-transaction-error and solana-instruction-error.
public final class TransactionErrorText {
  private static final Map<String, String> TRANSACTION_MESSAGES =
      Map.ofEntries(
          Map.entry(
              "AccountNotFound",
              "Attempt to debit an account but found no record of a prior credit."),
          Map.entry("SignatureFailure", "Transaction did not pass signature verification"),
          Map.entry("ProgramAccountNotFound", "Attempt to load a program that does not exist"),
          Map.entry("InsufficientFundsForFee", "Insufficient funds for fee"),
          Map.entry("InvalidAccountForFee", "This account may not be used to pay transaction fees"),
          Map.entry("AlreadyProcessed", "This transaction has already been processed"),
          Map.entry("BlockhashNotFound", "Blockhash not found"),
          Map.entry("AccountInUse", "Account in use"),
          Map.entry("AccountLoadedTwice", "Account loaded twice"),
          Map.entry(
              "InvalidProgramForExecution",
              "This program may not be used for executing instructions"));

  private static final Map<String, String> INSTRUCTION_MESSAGES =
      Map.ofEntries(
          Map.entry("GenericError", "generic instruction error"),
          Map.entry("InvalidArgument", "invalid program argument"),
          Map.entry("InvalidInstructionData", "invalid instruction data"),
          Map.entry("InvalidAccountData", "invalid account data for instruction"),
          Map.entry("AccountDataTooSmall", "account data too small for instruction"),
          Map.entry("InsufficientFunds", "insufficient funds for instruction"),
          Map.entry("IncorrectProgramId", "incorrect program id for instruction"),
          Map.entry("MissingRequiredSignature", "missing required signature for instruction"),
          Map.entry("AccountAlreadyInitialized", "instruction requires an uninitialized account"),
          Map.entry("UninitializedAccount", "instruction requires an initialized account"),
          Map.entry("NotEnoughAccountKeys", "insufficient account keys for instruction"),
          Map.entry("UnsupportedProgramId", "Unsupported program id"));

  private TransactionErrorText() {}

  /// Returns the message for a transaction error. An error without a known message is returned as
  /// its name or its JSON.
  ///
  /// @param error the `err` member of a transaction status or of a simulation result
  public static String of(JsonNode error) {
    JsonNode instructionError = error.path("InstructionError");
    if (instructionError.isArray()) {
      return "Error processing Instruction %d: %s"
          .formatted(
              instructionError.path(0).asLong(), instructionMessage(instructionError.path(1)));
    }
    JsonNode rentError = error.path("InsufficientFundsForRent");
    if (rentError.isObject()) {
      return "Transaction results in an account (%d) with insufficient funds for rent"
          .formatted(rentError.path("account_index").asLong());
    }
    return TRANSACTION_MESSAGES.getOrDefault(error.asText(), rawText(error));
  }

  private static String instructionMessage(JsonNode error) {
    JsonNode customCode = error.path("Custom");
    return customCode.isIntegralNumber()
        ? "custom program error: 0x" + Long.toHexString(customCode.longValue())
        : INSTRUCTION_MESSAGES.getOrDefault(error.asText(), rawText(error));
  }

  private static String rawText(JsonNode error) {
    return error.isTextual() ? error.textValue() : error.toString();
  }
}
