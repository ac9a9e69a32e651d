package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.TestBlock.key;

import com.google.protobuf.TextFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.AddressTable;

/// Filters by signer and by instruction need no lookup table.
final class SignerFiltersTest {
  /// The block has two transfers from the payer to `key(0)`, the first through a lookup table.
  private static final List<String> FILTERS =
      List.of(
          "{key: 'signer' value {signer_include: '%s'}}".formatted(TestBlock.PAYER.publicKey()),
          "{key: 'recipient' value {signer_include: '%s'}}".formatted(key(0)),
          "{key: 'others' value {signer_exclude: '%s'}}".formatted(TestBlock.PAYER.publicKey()),
          instruction("transfer", "memcmp {bytes: '\\002\\000'} data_size: 12"),
          instruction("allocate", "memcmp {bytes: '\\010\\000'}"),
          instruction("beyond", "memcmp {offset: 4294967295 bytes: '\\002'}"));

  private static String instruction(String name, String conditions) {
    return "{key: '%s' value {instructions {program_id: '%s' %s}}}"
        .formatted(name, "1".repeat(32), conditions);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void matchesArriveWithASilentRpcNodeOrNone(boolean hasRpcNode, @TempDir Path directory)
      throws Exception {
    var response = new CompletableFuture<ClusterRpc.Tables>();
    try (var rig =
        new StreamRig(
            directory,
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            hasRpcNode
                ? TestResolvers.fetchingFrom((_, _, _) -> response.join())
                : TestResolvers.offline(),
            Optional.empty())) {
      var deshred =
          rig.call(
              rig.client,
              GeyserGrpc.getSubscribeDeshredMethod(),
              TextFormat.parse(
                  "slots {} deshred_transactions " + FILTERS, SubscribeDeshredRequest.class));
      var ordered =
          rig.subscribe(
              TextFormat.parse("slots {} transactions " + FILTERS, SubscribeRequest.class)
                  .toBuilder());
      var viaTable = TestBlock.transferVia(new AddressTable(key(1), List.of(key(0))));
      rig.receive(
          TestBlock.of(
                  10, 9, List.of(), List.of(List.of(viaTable), TestBlock.transfers(0).getFirst()))
              .shreds());

      List<SubscribeUpdateDeshred> early =
          deshred.until(each -> each.getSlot().getStatus() == SlotStatus.SLOT_COMPLETED).stream()
              .filter(SubscribeUpdateDeshred::hasDeshredTransaction)
              .toList();
      var expected = List.of(List.of("signer", "transfer"), List.of("signer", "transfer"));
      assertEquals(expected, early.stream().map(each -> sorted(each.getFiltersList())).toList());
      assertTrue(lacksAddresses(early.getFirst()));
      assertFalse(lacksAddresses(early.getLast()));
      assertEquals(
          expected,
          ordered.until(StreamRig.status(10, SlotStatus.SLOT_PROCESSED)).stream()
              .filter(SubscribeUpdate::hasTransaction)
              .map(each -> sorted(each.getFiltersList()))
              .toList());
      response.complete(new ClusterRpc.Tables(11, List.of()));
    }
  }

  @Test
  void anAccountFilterWaitsForATableOnlyIfItsOtherConditionsMatch(@TempDir Path directory)
      throws Exception {
    var table = new AddressTable(key(1), List.of(key(0)));
    var response = new CompletableFuture<ClusterRpc.Tables>();
    try (var rig =
        new StreamRig(
            directory,
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            TestResolvers.fetchingFrom((_, _, _) -> response.join()),
            Optional.empty())) {
      String filter = "transactions {key: '%s' value {signer_include: '%s' %s: '%s'}} ";
      String strangers =
          filter.formatted("include", key(2), "account_include", key(0))
              + filter.formatted("exclude", key(2), "account_exclude", key(3))
              + "transactions "
              + instruction("size", "data_size: 1} account_required: '%s' instructions {%s")
                  .formatted(key(0), "program_id: '" + key(4) + "'");
      String own = filter.formatted("own", TestBlock.PAYER.publicKey(), "account_include", key(0));
      var unaffected =
          rig.subscribe(
              TextFormat.parse("slots {} " + strangers, SubscribeRequest.class).toBuilder());
      var waiting = rig.subscribe(TextFormat.parse(own, SubscribeRequest.class).toBuilder());
      rig.receive(
          TestBlock.of(10, 9, List.of(), List.of(List.of(TestBlock.transferVia(table)))).shreds());

      assertTrue(
          unaffected.until(StreamRig.status(10, SlotStatus.SLOT_PROCESSED)).stream()
              .noneMatch(SubscribeUpdate::hasTransaction));
      response.complete(new ClusterRpc.Tables(11, List.of(table)));
      assertEquals(
          List.of("own"),
          waiting.until(SubscribeUpdate::hasTransaction).getLast().getFiltersList());
    }
  }

  private static boolean lacksAddresses(SubscribeUpdateDeshred update) {
    return update.getDeshredTransaction().getTransaction().getLoadedAddressesMissing();
  }

  private static List<String> sorted(List<String> names) {
    return names.stream().sorted().toList();
  }
}
