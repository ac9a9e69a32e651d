package org.vexor.serve.stream.geyser;

import com.google.protobuf.Message;
import io.grpc.Status;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocks;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.runtime.filter.TransactionFilter;

/// The validated filters of a Yellowstone `Subscribe` or `SubscribeDeshred` request. Effectively
/// immutable.
final class Filters {
  /// The kinds of update besides transactions and slot statuses. A parameter named `topic` takes
  /// one of these constants or a [SlotStatus].
  enum Topic {
    ENTRY,
    UPDATE_PARENT,
    BLOCK_META,
    FOOTER,
    FOOTER_WITH_CERTIFICATES
  }

  /// A `blocks` filter.
  ///
  /// @param transactions selects the transactions to include
  record BlockFilter(
      TransactionFilter transactions, boolean includesTransactions, boolean includesEntries) {}

  static final Filters NONE = new Filters();

  /// The maximum number of filters of each kind that are not looked up in an index: slot, entry,
  /// block, block meta and footer filters, and transaction filters that name no account, signer,
  /// program or signature to look for. Each such filter costs CPU time or bytes on every update.
  private static final int MAX_UNINDEXED = 32;

  private static final int MAX_NAME_LENGTH = 128;

  /// The transaction filters, by name.
  final Map<String, TransactionFilter> transactions = new LinkedHashMap<>();

  /// The block filters, by name.
  final Map<String, BlockFilter> blocks = new LinkedHashMap<>();

  /// The serialized names of the filters that select each [Topic] or [SlotStatus].
  private final Map<Enum<?>, byte[]> namesByTopic = new HashMap<>();

  private final Set<String> allNames = new LinkedHashSet<>();
  private int filterCount;
  private boolean hasOwnFilter;
  private boolean reportsGaps;

  private Filters() {}

  /// Validates a `Subscribe` request and returns its filters.
  ///
  /// @param withMeta whether every transaction is reported as successful, and so matches `failed:
  ///   false`
  /// @throws StatusRuntimeException if the request is invalid or not supported
  static Filters of(SubscribeRequest request, boolean withMeta) {
    requireKnownFields(request);
    failIfUnsupported(request.getAccountsCount() > 0, "accounts filters require a validator");
    failIfUnsupported(
        request.getTransactionsStatusCount() > 0,
        "transactions_status filters require a validator");
    failIfInvalid(request.getCommitment() == CommitmentLevel.UNRECOGNIZED, "unknown commitment");
    failIfInvalid(request.getFromSlot() < 0, "from_slot is too large");
    var filters = new Filters();
    filters.validateAndCount(request.getTransactionsMap());
    request
        .getTransactionsMap()
        .forEach(
            (name, filter) -> {
              failIfUnsupported(
                  filter.hasFailed() && (filter.getFailed() || !withMeta),
                  ("filter '%s': 'failed: %s' is not supported, because this node does not execute"
                          + " transactions and cannot tell which ones fail; remove the field"
                          + " 'failed', and get the results from an RPC node")
                      .formatted(name, filter.getFailed()));
              filters.transactions.put(name, TransactionFilters.parse(name, filter));
            });
    filters.validateAndCountUnindexed("blocks", request.getBlocksMap());
    request.getBlocksMap().forEach((name, filter) -> filters.blocks.put(name, parse(name, filter)));
    filters.addSlotFilters(request.getSlotsMap(), request.getCommitment());
    filters.validateAndCountUnindexed("entry", request.getEntryMap());
    filters.validateAndCountUnindexed("blocks_meta", request.getBlocksMetaMap());
    filters.validateAndCountUnindexed("block_footer", request.getBlockFooterMap());
    filters.addTopic(Topic.ENTRY, request.getEntryMap(), _ -> true);
    filters.addTopic(
        Topic.UPDATE_PARENT, request.getEntryMap(), filter -> filter.getIncludeUpdateParent());
    filters.addTopic(Topic.BLOCK_META, request.getBlocksMetaMap(), _ -> true);
    if (AutoReconnect.needsUnnamedBlockMeta(request)) {
      filters.namesByTopic.put(Topic.BLOCK_META, Updates.NO_NAMES);
    }
    filters.addTopic(
        Topic.FOOTER, request.getBlockFooterMap(), filter -> !filter.getIncludeCertificates());
    filters.addTopic(
        Topic.FOOTER_WITH_CERTIFICATES,
        request.getBlockFooterMap(),
        filter -> filter.getIncludeCertificates());
    return filters.checkUnindexedTransactionLimit();
  }

  /// Validates a `SubscribeDeshred` request and returns its filters.
  ///
  /// @throws StatusRuntimeException if the request is invalid or not supported
  static Filters of(SubscribeDeshredRequest request) {
    requireKnownFields(request);
    var filters = new Filters();
    var deshredFilters = request.getDeshredTransactionsMap();
    filters.validateAndCount(deshredFilters);
    deshredFilters.forEach(
        (name, filter) -> filters.transactions.put(name, TransactionFilters.parse(name, filter)));
    filters.addTopic(
        Topic.UPDATE_PARENT, deshredFilters, filter -> filter.getIncludeUpdateParent());
    filters.addSlotFilters(request.getSlotsMap(), CommitmentLevel.UNRECOGNIZED);
    return filters.checkUnindexedTransactionLimit();
  }

  private static BlockFilter parse(String name, SubscribeRequestFilterBlocks filter) {
    failIfUnsupported(filter.getIncludeAccounts(), "include_accounts requires a validator");
    boolean includesTransactions =
        !filter.hasIncludeTransactions() || filter.getIncludeTransactions();
    var transactions =
        SubscribeRequestFilterTransactions.newBuilder()
            .addAllAccountInclude(filter.getAccountIncludeList());
    if (filter.hasCuckooAccountInclude()) {
      transactions.setCuckooAccountInclude(filter.getCuckooAccountInclude());
    }
    return new BlockFilter(
        TransactionFilters.parse(name, transactions.build()),
        includesTransactions,
        filter.getIncludeEntries());
  }

  /// Adds the slot filters.
  ///
  /// @param commitment `UNRECOGNIZED` if the call has no commitment level
  private void addSlotFilters(
      Map<String, SubscribeRequestFilterSlots> filters, CommitmentLevel commitment) {
    validateAndCountUnindexed("slots", filters);
    reportsGaps = filters.keySet().stream().anyMatch(name -> !AutoReconnect.isInternal(name));
    for (SlotStatus status : SlotStatus.values()) {
      addTopic(status, filters, filter -> accepts(filter, status, commitment));
    }
  }

  /// Whether a slot filter selects `status` in a request with this commitment level.
  private static boolean accepts(
      SubscribeRequestFilterSlots filter, SlotStatus status, CommitmentLevel commitment) {
    boolean isAnyCommitment =
        !filter.getFilterByCommitment() || commitment == CommitmentLevel.UNRECOGNIZED;
    return switch (status) {
      case SLOT_PROCESSED, SLOT_CONFIRMED, SLOT_FINALIZED ->
          isAnyCommitment || status.getNumber() == commitment.getNumber();
      case SLOT_FIRST_SHRED_RECEIVED, SLOT_CREATED_BANK ->
          isAnyCommitment && filter.getInterslotUpdates();
      case SLOT_COMPLETED ->
          isAnyCommitment && (filter.getInterslotUpdates() || !filter.hasInterslotUpdates());
      case SLOT_DEAD -> true;
      case UNRECOGNIZED -> false;
    };
  }

  /// Records the names of the filters for which `accepts` is true as the filters that select
  /// `topic`.
  private <F> void addTopic(Enum<?> topic, Map<String, F> filters, Predicate<F> accepts) {
    List<String> selected =
        filters.entrySet().stream()
            .filter(each -> accepts.test(each.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    if (!selected.isEmpty()) {
      namesByTopic.put(topic, Updates.names(selected));
    }
  }

  /// Validates the names and fields of filters, and adds them to the filter count.
  private void validateAndCount(Map<String, ? extends Message> filters) {
    filterCount += filters.size();
    allNames.addAll(filters.keySet());
    hasOwnFilter |= !filters.keySet().stream().allMatch(AutoReconnect::isInternal);
    filters.forEach(
        (name, filter) -> {
          failIfInvalid(
              name.length() > MAX_NAME_LENGTH,
              "a filter name exceeds " + MAX_NAME_LENGTH + " characters");
          requireKnownFields(filter);
        });
  }

  private void validateAndCountUnindexed(String kind, Map<String, ? extends Message> filters) {
    failIfInvalid(
        filters.size() > MAX_UNINDEXED,
        "too many %s filters: the limit is %d".formatted(kind, MAX_UNINDEXED));
    validateAndCount(filters);
  }

  private Filters checkUnindexedTransactionLimit() {
    failIfInvalid(
        transactions.values().stream().filter(filter -> !filter.isIndexable()).count()
            > MAX_UNINDEXED,
        "too many filters without account_include, account_required, signer_include,"
            + " instructions or signature: the limit is "
            + MAX_UNINDEXED);
    return this;
  }

  static void requireKnownFields(Message message) {
    for (int field : message.getUnknownFields().asMap().keySet()) {
      failIfUnsupported(
          true,
          "field %d of %s is not supported"
              .formatted(field, message.getDescriptorForType().getName()));
    }
  }

  static void failIfUnsupported(boolean condition, String message) {
    if (condition) {
      throw Status.UNIMPLEMENTED.withDescription(message).asRuntimeException();
    }
  }

  private static void failIfInvalid(boolean condition, String message) {
    if (condition) {
      throw Status.INVALID_ARGUMENT.withDescription(message).asRuntimeException();
    }
  }

  /// Returns the serialized names of the filters that select `topic`, which is a [Topic] or a
  /// [SlotStatus]; null if no filter selects it.
  byte @Nullable [] names(Enum<?> topic) {
    return namesByTopic.get(topic);
  }

  /// Returns the serialized names of all filters. A client library hides only the updates that name
  /// none of the application's filters.
  byte[] allNames() {
    return Updates.names(allNames);
  }

  /// Whether the application has a slot filter, so that it learns of a gap through a `SLOT_DEAD`
  /// update.
  boolean reportsGaps() {
    return reportsGaps;
  }

  /// Whether a filter is the application's, and not one that its client library has added.
  boolean hasOwnFilter() {
    return hasOwnFilter;
  }

  /// The number of filters of all kinds.
  int filterCount() {
    return filterCount;
  }

  /// The total number of accounts that the transaction and block filters list.
  int accountCount() {
    return transactions.values().stream().mapToInt(TransactionFilter::accounts).sum()
        + blocks.values().stream().mapToInt(filter -> filter.transactions().accounts()).sum();
  }
}
