package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.serve.stream.filter.InstructionFilter;
import org.vexor.serve.stream.filter.StaticConditions;
import org.vexor.serve.stream.filter.TransactionFilter;
import org.vexor.solana.Pubkey;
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
      return new TransactionFilter(
          filter.hasVote() ? Optional.of(filter.getVote()) : Optional.empty(),
          bounded(filter.getAccountIncludeList()),
          bounded(filter.getAccountExcludeList()),
          bounded(filter.getAccountRequiredList()),
          filter.hasSignature() ? Optional.of(bounded(filter.getSignature())) : Optional.empty(),
          new StaticConditions(
              bounded(filter.getSignerIncludeList()),
              bounded(filter.getSignerExcludeList()),
              filter.getInstructionsList().stream().map(TransactionFilters::parse).toList()));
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

  private static List<String> bounded(List<String> keys) {
    keys.forEach(TransactionFilters::bounded);
    return keys;
  }

  private static String bounded(String key) {
    if (key.length() > MAX_KEY_LENGTH) {
      throw new IllegalArgumentException("an account or signature is too long");
    }
    return key;
  }
}
