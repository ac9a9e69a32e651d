package org.vexor.serve.stream.geyser;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.serve.stream.TestBlock;
import org.vexor.serve.stream.filter.FilterIndex;
import org.vexor.serve.stream.filter.TransactionFilter;
import org.vexor.serve.stream.table.TransactionAccounts;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Tests the validation of subscription requests, and compares [FilterIndex] with a direct
/// evaluation of the filters.
final class FiltersTest {
  private static final FilterIndex<TransactionFilter> INDEX = new FilterIndex<>();

  private static Filters parse(String text) throws IOException {
    return Filters.of(TextFormat.parse(text, SubscribeRequest.class), false);
  }

  @ParameterizedTest
  @CsvSource({
    "accounts {}, UNIMPLEMENTED",
    "blocks {value {include_accounts: true}}, UNIMPLEMENTED",
    "blocks {value {cuckoo_account_include {}}}, UNIMPLEMENTED",
    "transactions_status {}, UNIMPLEMENTED",
    "transactions {value {failed: true}}, UNIMPLEMENTED",
    "transactions {value {token_accounts: 0}}, UNIMPLEMENTED",
    "transactions {value {cuckoo_account_include {}}}, UNIMPLEMENTED",
    "transactions {value {account_include: \"0\"}}, INVALID_ARGUMENT",
    "commitment: 3, INVALID_ARGUMENT",
    "from_slot: 18446744073709551615, INVALID_ARGUMENT"
  })
  void unsupportedAndInvalidRequestsAreRefused(String request, Status.Code expectedCode) {
    assertEquals(
        expectedCode,
        assertThrows(StatusRuntimeException.class, () -> parse(request)).getStatus().getCode());
  }

  @Test
  void failedFalseIsAcceptedOnlyIfEveryTransactionIsReportedAsSuccessful() throws IOException {
    String text = "transactions {key: 'swaps' value {failed: %s}}";
    var successful = TextFormat.parse(text.formatted(false), SubscribeRequest.class);
    var failed = TextFormat.parse(text.formatted(true), SubscribeRequest.class);
    assertEquals(
        "UNIMPLEMENTED: filter 'swaps': 'failed: false' is not supported, because this node does"
            + " not execute transactions and cannot tell which ones fail; remove the field"
            + " 'failed', and get the results from an RPC node",
        assertThrows(StatusRuntimeException.class, () -> Filters.of(successful, false))
            .getMessage());
    assertEquals(1, Filters.of(successful, true).filterCount());
    assertThrows(StatusRuntimeException.class, () -> Filters.of(failed, true));
  }

  @Test
  void anUnknownRequestFieldIsRefused() throws IOException {
    // An empty, length-delimited field with the undefined number 15.
    var request = SubscribeRequest.parseFrom(new byte[] {15 << 3 | 2, 0});
    assertEquals(
        "UNIMPLEMENTED: field 15 of SubscribeRequest is not supported",
        assertThrows(StatusRuntimeException.class, () -> Filters.of(request, false)).getMessage());
  }

  /// Each expected digit is the number of a [SlotStatus]: 0 processed, 1 confirmed, 2 finalized, 3
  /// first shred received, 4 completed, 5 created bank, and 6 dead.
  @ParameterizedTest
  @CsvSource({
    "'', 01246",
    "interslot_updates: false, 0126",
    "interslot_updates: true, 0123456",
    "filter_by_commitment: true, 16"
  })
  void slotFiltersSelectStatuses(String filter, String expectedStatusNumbers) throws IOException {
    Filters filters = parse("commitment: CONFIRMED slots {value {" + filter + "}}");
    assertEquals(
        expectedStatusNumbers,
        Stream.of(SlotStatus.values())
            .filter(status -> filters.names(status) != null)
            .map(status -> "" + status.getNumber())
            .collect(Collectors.joining()));
  }

  @Property(tries = 1_000)
  void theIndexFindsExactlyTheMatches(@ForAll long seed) {
    var random = new Random(seed);
    List<String> transactionAccounts = randomKeys(random, 5);
    List<String> include = randomKeys(random, random.nextInt(4));
    List<String> exclude = randomKeys(random, random.nextInt(2));
    List<String> required = randomKeys(random, random.nextInt(3));
    // For `signatureCondition` and `voteCondition`: 0 sets a condition that matches, 1 sets a
    // condition that does not match, and any other value sets no condition.
    int signatureCondition = random.nextInt(8);
    int voteCondition = random.nextInt(8);
    var filter =
        new TransactionFilter(
            Optional.of(voteCondition == 1).filter(_ -> voteCondition < 2),
            include,
            exclude,
            required,
            Optional.of(Base58.encode(Arrays.copyOf(new byte[] {(byte) signatureCondition}, 64)))
                .filter(_ -> signatureCondition < 2));
    boolean expected =
        signatureCondition != 1
            && voteCondition != 1
            && (include.isEmpty() || !Collections.disjoint(include, transactionAccounts))
            && Collections.disjoint(exclude, transactionAccounts)
            && transactionAccounts.containsAll(required);
    TransactionView view = view(transactionAccounts);
    Runnable remove = INDEX.add(List.of(filter), each -> each, _ -> {});
    boolean isCandidate = !filter.isIndexable() || candidates(view).contains(filter);
    remove.run();
    assertEquals(expected, isCandidate && filter.matches(view, accounts(view)));
    assertEquals(List.of(), candidates(view));
  }

  @Test
  void filtersThatShareAProgramAreIndexedByTheirOtherAccount() {
    String program = Pubkey.ZERO.toString();
    var filters =
        IntStream.range(0, 3_000)
            .mapToObj(
                i ->
                    new TransactionFilter(
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        List.of(program, TestBlock.key(i).toString()),
                        Optional.empty()))
            .toList();
    Runnable remove = INDEX.add(filters, each -> each, _ -> {});
    var found = candidates(view(List.of(TestBlock.key(7).toString(), program)));
    remove.run();
    assertEquals(List.of(filters.get(7)), found);
  }

  private static List<String> randomKeys(Random random, int count) {
    return random.ints(count, 0, 8).mapToObj(i -> TestBlock.key(i).toString()).toList();
  }

  /// Returns a parsed non-vote transaction with these accounts and an all-zero signature.
  private static TransactionView view(List<String> keys) {
    byte[] bytes =
        new Transaction(
                List.of(Signature.of(new byte[64])),
                new Message(
                    TransactionView.LEGACY,
                    1,
                    0,
                    0,
                    keys.stream().map(Pubkey::fromBase58).toList(),
                    Hash.ZERO,
                    List.of(),
                    List.of(),
                    TransactionConfig.NONE))
            .toByteArray();
    var view = new TransactionView();
    assertEquals(TransactionRefusal.NONE, view.parse(bytes, 0, bytes.length));
    return view;
  }

  private static TransactionAccounts accounts(TransactionView view) {
    var accounts = new TransactionAccounts();
    accounts.reset(view);
    return accounts;
  }

  private static List<TransactionFilter> candidates(TransactionView view) {
    List<TransactionFilter> found = new ArrayList<>();
    INDEX.candidates(view, accounts(view), found::add);
    return found;
  }

  static Stream<byte[]> seeds() throws IOException {
    String filter =
        "{key: 'a' value {account_include: '%s' account_required: '%<s'}} slots {}"
            .formatted(TestBlock.key(1));
    return Stream.of(
        TextFormat.parse("transactions " + filter, SubscribeRequest.class).toByteArray(),
        TextFormat.parse("deshred_transactions " + filter, SubscribeDeshredRequest.class)
            .toByteArray());
  }

  @MethodSource("seeds")
  @FuzzTest
  void anyRequestIsAcceptedOrRefused(byte[] bytes) {
    if (bytes == null) {
      return;
    }
    for (boolean isDeshred : List.of(false, true)) {
      try {
        Filters filters =
            isDeshred
                ? Filters.of(SubscribeDeshredRequest.parseFrom(bytes))
                : Filters.of(SubscribeRequest.parseFrom(bytes), false);
        INDEX.add(List.copyOf(filters.transactions.values()), each -> each, _ -> {}).run();
        assertTrue(filters.filterCount() + filters.accountCount() <= bytes.length);
      } catch (InvalidProtocolBufferException | StatusRuntimeException e) {
        assertTrue(
            String.valueOf(e.getMessage()).length() < 1_000,
            "the error message must be short enough for a gRPC trailer");
      }
    }
  }

  @Test
  void blockMetaForOnlyTheReconnectFilterHasNoFilterNames() throws IOException {
    Filters filters = parse("blocks_meta {key: '__autoreconnect'}");
    assertArrayEquals(new byte[0], filters.names(Filters.Topic.BLOCK_META));
  }
}
