package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;

/// Formats a transaction error with Agave's wording, which comes from the `Display` implementations
/// in the Rust crates solana-transaction-error and solana-instruction-error.
public final class TransactionErrorText {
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
    if (error.has("DuplicateInstruction")) {
      return "Transaction contains a duplicate instruction (%d) that is not allowed"
          .formatted(error.path("DuplicateInstruction").asLong());
    }
    JsonNode restriction = error.path("ProgramExecutionTemporarilyRestricted");
    if (restriction.isObject()) {
      return "Execution of the program referenced by account at index %d is temporarily restricted."
          .formatted(restriction.path("account_index").asLong());
    }
    return switch (error.asText()) {
      case "AccountInUse" -> "Account in use";
      case "AccountLoadedTwice" -> "Account loaded twice";
      case "AccountNotFound" ->
          "Attempt to debit an account but found no record of a prior credit.";
      case "ProgramAccountNotFound" -> "Attempt to load a program that does not exist";
      case "InsufficientFundsForFee" -> "Insufficient funds for fee";
      case "InvalidAccountForFee" -> "This account may not be used to pay transaction fees";
      case "AlreadyProcessed" -> "This transaction has already been processed";
      case "BlockhashNotFound" -> "Blockhash not found";
      case "CallChainTooDeep" -> "Loader call chain is too deep";
      case "MissingSignatureForFee" -> "Transaction requires a fee but has no signature present";
      case "InvalidAccountIndex" -> "Transaction contains an invalid account reference";
      case "SignatureFailure" -> "Transaction did not pass signature verification";
      case "InvalidProgramForExecution" ->
          "This program may not be used for executing instructions";
      case "SanitizeFailure" -> "Transaction failed to sanitize accounts offsets correctly";
      case "ClusterMaintenance" -> "Transactions are currently disabled due to cluster maintenance";
      case "AccountBorrowOutstanding" ->
          "Transaction processing left an account with an outstanding borrowed reference";
      case "WouldExceedMaxBlockCostLimit" -> "Transaction would exceed max Block Cost Limit";
      case "UnsupportedVersion" -> "Transaction version is unsupported";
      case "InvalidWritableAccount" ->
          "Transaction loads a writable account that cannot be written";
      case "WouldExceedMaxAccountCostLimit" ->
          "Transaction would exceed max account limit within the block";
      case "WouldExceedAccountDataBlockLimit" ->
          "Transaction would exceed account data limit within the block";
      case "TooManyAccountLocks" -> "Transaction locked too many accounts";
      case "AddressLookupTableNotFound" ->
          "Transaction loads an address table account that doesn't exist";
      case "InvalidAddressLookupTableOwner" ->
          "Transaction loads an address table account with an invalid owner";
      case "InvalidAddressLookupTableData" ->
          "Transaction loads an address table account with invalid data";
      case "InvalidAddressLookupTableIndex" ->
          "Transaction address table lookup uses an invalid index";
      case "InvalidRentPayingAccount" ->
          "Transaction leaves an account with a lower balance than rent-exempt minimum";
      case "WouldExceedMaxVoteCostLimit" -> "Transaction would exceed max Vote Cost Limit";
      case "WouldExceedAccountDataTotalLimit" ->
          "Transaction would exceed total account data limit";
      case "MaxLoadedAccountsDataSizeExceeded" ->
          "Transaction exceeded max loaded accounts data size cap";
      case "InvalidLoadedAccountsDataSizeLimit" ->
          "LoadedAccountsDataSizeLimit set for transaction must be greater than 0.";
      case "ResanitizationNeeded" -> "ResanitizationNeeded";
      case "UnbalancedTransaction" ->
          "Sum of account balances before and after transaction do not match";
      case "ProgramCacheHitMaxLimit" -> "Program cache hit max limit";
      case "CommitCancelled" -> "CommitCancelled";
      case "BailOut" -> "BailOut";
      default -> rawText(error);
    };
  }

  private static String instructionMessage(JsonNode error) {
    JsonNode customCode = error.path("Custom");
    if (customCode.isIntegralNumber()) {
      return "custom program error: 0x" + Long.toHexString(customCode.longValue());
    }
    return switch (error.asText()) {
      case "GenericError" -> "generic instruction error";
      case "InvalidArgument" -> "invalid program argument";
      case "InvalidInstructionData" -> "invalid instruction data";
      case "InvalidAccountData" -> "invalid account data for instruction";
      case "AccountDataTooSmall" -> "account data too small for instruction";
      case "InsufficientFunds" -> "insufficient funds for instruction";
      case "IncorrectProgramId" -> "incorrect program id for instruction";
      case "MissingRequiredSignature" -> "missing required signature for instruction";
      case "AccountAlreadyInitialized" -> "instruction requires an uninitialized account";
      case "UninitializedAccount" -> "instruction requires an initialized account";
      case "UnbalancedInstruction" ->
          "sum of account balances before and after instruction do not match";
      case "ModifiedProgramId" -> "instruction illegally modified the program id of an account";
      case "ExternalAccountLamportSpend" ->
          "instruction spent from the balance of an account it does not own";
      case "ExternalAccountDataModified" ->
          "instruction modified data of an account it does not own";
      case "ReadonlyLamportChange" -> "instruction changed the balance of a read-only account";
      case "ReadonlyDataModified" -> "instruction modified data of a read-only account";
      case "DuplicateAccountIndex" -> "instruction contains duplicate accounts";
      case "ExecutableModified" -> "instruction changed executable bit of an account";
      case "RentEpochModified" -> "instruction modified rent epoch of an account";
      case "NotEnoughAccountKeys" -> "insufficient account keys for instruction";
      case "AccountDataSizeChanged" ->
          "program other than the account's owner changed the size of the account data";
      case "AccountNotExecutable" -> "instruction expected an executable account";
      case "AccountBorrowFailed" ->
          "instruction tries to borrow reference for an account which is already borrowed";
      case "AccountBorrowOutstanding" ->
          "instruction left account with an outstanding borrowed reference";
      case "DuplicateAccountOutOfSync" ->
          "instruction modifications of multiply-passed account differ";
      case "InvalidError" -> "program returned invalid error code";
      case "ExecutableDataModified" -> "instruction changed executable accounts data";
      case "ExecutableLamportChange" -> "instruction changed the balance of an executable account";
      case "ExecutableAccountNotRentExempt" -> "executable accounts must be rent exempt";
      case "UnsupportedProgramId" -> "Unsupported program id";
      case "CallDepth" -> "Cross-program invocation call depth too deep";
      case "MissingAccount" -> "An account required by the instruction is missing";
      case "ReentrancyNotAllowed" ->
          "Cross-program invocation reentrancy not allowed for this instruction";
      case "MaxSeedLengthExceeded" -> "Length of the seed is too long for address generation";
      case "InvalidSeeds" -> "Provided seeds do not result in a valid address";
      case "InvalidRealloc" -> "Failed to reallocate account data";
      case "ComputationalBudgetExceeded" -> "Computational budget exceeded";
      case "PrivilegeEscalation" ->
          "Cross-program invocation with unauthorized signer or writable account";
      case "ProgramEnvironmentSetupFailure" -> "Failed to create program execution environment";
      case "ProgramFailedToComplete" -> "Program failed to complete";
      case "ProgramFailedToCompile" -> "Program failed to compile";
      case "Immutable" -> "Account is immutable";
      case "IncorrectAuthority" -> "Incorrect authority provided";
      case "BorshIoError" -> "Failed to serialize or deserialize account data";
      case "AccountNotRentExempt" -> "An account does not have enough lamports to be rent-exempt";
      case "InvalidAccountOwner" -> "Invalid account owner";
      case "ArithmeticOverflow" -> "Program arithmetic overflowed";
      case "UnsupportedSysvar" -> "Unsupported sysvar";
      case "IllegalOwner" -> "Provided owner is not allowed";
      case "MaxAccountsDataAllocationsExceeded" ->
          "Accounts data allocations exceeded the maximum allowed per transaction";
      case "MaxAccountsExceeded" -> "Max accounts exceeded";
      case "MaxInstructionTraceLengthExceeded" -> "Max instruction trace length exceeded";
      case "BuiltinProgramsMustConsumeComputeUnits" ->
          "Builtin programs must consume compute units";
      case "BailOut" -> "Block production bailed out";
      default -> rawText(error);
    };
  }

  private static String rawText(JsonNode error) {
    return error.isTextual() ? error.textValue() : error.toString();
  }
}
