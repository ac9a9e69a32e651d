package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.List;
import java.util.OptionalLong;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.runtime.filter.InstructionFilter;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.Octets;

/// Converts the transaction filters of Yellowstone's requests. Each method throws a
/// `StatusRuntimeException` if the filter is invalid or not supported.
final class TransactionFilters {
  /// The maximum number of characters of an account or signature in a filter. No valid one is this
  /// long; the limit bounds the size of the error messages that quote an invalid one.
  private static final int MAX_KEY_LENGTH = 100;

  private TransactionFilters() {}

  static TransactionFilter parse(String name, SubscribeRequestFilterDeshredTransactions filter) {
    var same =
        SubscribeRequestFilterTransactions.newBuilder()
            .addAllAccountInclude(filter.getAccountIncludeList())
            .addAllAccountExclude(filter.getAccountExcludeList())
            .addAllAccountRequired(filter.getAccountRequiredList())
            .addAllSignerInclude(filter.getSignerIncludeList())
            .addAllSignerExclude(filter.getSignerExcludeList())
            .addAllInstructions(filter.getInstructionsList());
    if (filter.hasVote()) {
      same.setVote(filter.getVote());
    }
    return parse(name, same.build());
  }

  static TransactionFilter parse(String name, SubscribeRequestFilterTransactions filter) {
    Filters.failIfUnsupported(
        filter.hasTokenAccounts(), "token_accounts requires a validator; list the token accounts");
    Filters.failIfUnsupported(
        filter.hasCuckooAccountInclude(),
        "cuckoo_account_include is not supported; use account_include");
    try {
      TransactionFilter.Builder builder =
          TransactionFilter.builder()
              .accountExclude(keys(filter.getAccountExcludeList()))
              .accountRequired(keys(filter.getAccountRequiredList()))
              .signerExclude(keys(filter.getSignerExcludeList()));
      if (filter.getAccountIncludeCount() > 0) {
        builder.accountInclude(keys(filter.getAccountIncludeList()));
      }
      if (filter.getSignerIncludeCount() > 0) {
        builder.signerInclude(keys(filter.getSignerIncludeList()));
      }
      if (filter.hasVote()) {
        builder.vote(filter.getVote());
      }
      if (filter.hasSignature()) {
        builder.signature(Signature.fromBase58(bounded(filter.getSignature())));
      }
      filter.getInstructionsList().forEach(instruction -> builder.instruction(parse(instruction)));
      return builder.build();
    } catch (IllegalArgumentException e) {
      throw Status.INVALID_ARGUMENT
          .withDescription("filter '" + name + "': " + e.getMessage())
          .withCause(e)
          .asRuntimeException();
    }
  }

  private static InstructionFilter parse(org.vexor.proto.InstructionFilter filter) {
    Filters.requireKnownFields(filter);
    filter.getMemcmpList().forEach(Filters::requireKnownFields);
    if (filter.getProgramId().isEmpty()) {
      throw new IllegalArgumentException("an instruction needs a program_id");
    }
    return new InstructionFilter(
        Pubkey.fromBase58(bounded(filter.getProgramId())),
        filter.getMemcmpList().stream()
            .map(
                memcmp ->
                    new InstructionFilter.Memcmp(
                        Integer.toUnsignedLong(memcmp.getOffset()),
                        Octets.of(memcmp.getBytes().toByteArray())))
            .toList(),
        filter.hasDataSize()
            ? OptionalLong.of(Integer.toUnsignedLong(filter.getDataSize()))
            : OptionalLong.empty());
  }

  private static List<Pubkey> keys(List<String> base58) {
    return base58.stream().map(key -> Pubkey.fromBase58(bounded(key))).toList();
  }

  private static String bounded(String key) {
    if (key.length() > MAX_KEY_LENGTH) {
      throw new IllegalArgumentException("an account or signature is too long");
    }
    return key;
  }
}
