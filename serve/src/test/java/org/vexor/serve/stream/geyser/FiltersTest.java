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
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.runtime.filter.FilterIndex;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.serve.stream.TestBlock;
import org.vexor.solana.Pubkey;

/// Tests the validation of subscription requests.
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
    "transactions {value {signer_exclude: \"0\"}}, INVALID_ARGUMENT",
    "transactions {value {instructions {}}}, INVALID_ARGUMENT",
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

  @ParameterizedTest
  @CsvSource({
    "32, 4, 128, ''",
    "33, 1, 1, too many instructions: the limit is 32",
    "1, 5, 1, too many memcmp for one instruction: the limit is 4",
    "1, 1, 129, 'a memcmp needs an offset, and 1 to 128 bytes'",
    "1, 1, 0, 'a memcmp needs an offset, and 1 to 128 bytes'"
  })
  void instructionFiltersAreLimitedAndCountAsAccounts(
      int instructions, int comparisons, int bytes, String error) throws IOException {
    String instruction =
        "instructions {program_id: '%s' %s} "
            .formatted(
                Pubkey.ZERO,
                "memcmp {bytes: '%s'} ".formatted("a".repeat(bytes)).repeat(comparisons));
    String request =
        "transactions {key: 'f' value {signer_include: '%s' %s}}"
            .formatted(Pubkey.ZERO, instruction.repeat(instructions));
    if (error.isEmpty()) {
      assertEquals(1 + 32 * 5, parse(request).accountCount());
    } else {
      assertEquals(
          "INVALID_ARGUMENT: filter 'f': " + error,
          assertThrows(StatusRuntimeException.class, () -> parse(request)).getMessage());
    }
  }

  static Stream<byte[]> seeds() throws IOException {
    String filter =
        "{key: 'a' value {account_include: '%s' account_required: '%<s' signer_include: '%<s' instructions {program_id: '%<s' memcmp {bytes: 'a'}}}} slots {}"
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
