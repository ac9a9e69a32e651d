package org.vexor.serve.stream.geyser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MessageOrBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.vexor.proto.StorageProto;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateTransactionInfo;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.runtime.table.Resolution;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.serve.stream.TestBlock;
import org.vexor.serve.stream.TestResolvers;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.AddressLookup;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Tests the hand-written serializer by parsing its output with the generated protobuf classes.
final class TransactionWriterTest {
  private static final BatchPosition POSITION = new BatchPosition(9, 3, 32, 63, 0);
  private static final List<Pubkey> KEYS =
      List.of(
          TestBlock.key(1),
          TestBlock.key(2),
          Pubkey.fromBase58("Vote111111111111111111111111111111111111111"));
  private static final AddressTable TABLE =
      new AddressTable(TestBlock.key(3), List.of(TestBlock.key(4), TestBlock.key(5)));

  private final Set<String> declaredFields = new TreeSet<>();
  private final Set<String> writtenFields = new TreeSet<>();

  @Test
  void everyFieldOfTheSchemaIsWritten() throws Exception {
    try (var tables =
        TestResolvers.fetchingFrom((_, _, _) -> new ClusterRpc.Tables(0, List.of(TABLE)))) {
      var legacyMessage =
          writeAndParse(tables, TransactionView.LEGACY, List.of(), TransactionConfig.NONE)
              .getTransaction()
              .getMessage();
      assertFalse(legacyMessage.getVersioned() || legacyMessage.hasConfig());
      assertEquals(KEYS, keys(legacyMessage.getAccountKeysList()));
      assertEquals(300, legacyMessage.getInstructions(0).getData().size());

      var meta =
          writeAndParse(
                  tables,
                  0,
                  List.of(new AddressLookup(TABLE.key(), Octets.of((byte) 1), Octets.of((byte) 0))),
                  TransactionConfig.NONE)
              .getMeta();
      assertEquals(List.of(TestBlock.key(5)), keys(meta.getLoadedWritableAddressesList()));
      assertEquals(List.of(TestBlock.key(4)), keys(meta.getLoadedReadonlyAddressesList()));

      var unknown = new AddressLookup(TestBlock.key(9), Octets.of((byte) 1), Octets.EMPTY);
      var incomplete =
          writeAndParse(TestResolvers.offline(), 0, List.of(unknown), TransactionConfig.NONE);
      assertTrue(incomplete.getLoadedAddressesMissing());
      assertEquals(0, incomplete.getMeta().getLoadedWritableAddressesCount());

      // In a version 1 transaction's config mask, 16 selects only the heap size, and 31 selects all
      // values. The priority fee takes two 32-bit words, the low one first.
      var expectedConfig = StorageProto.TransactionConfig.newBuilder().setHeapSize(5);
      assertEquals(
          expectedConfig.build(),
          writeAndParse(tables, 1, List.of(), new TransactionConfig(16, List.of(5)))
              .getTransaction()
              .getMessage()
              .getConfig());
      expectedConfig
          .setPriorityFee(0x2_ffff_ffffL)
          .setComputeUnitLimit(3)
          .setLoadedAccountsDataSizeLimit(4);
      assertEquals(
          expectedConfig.build(),
          writeAndParse(tables, 1, List.of(), new TransactionConfig(31, List.of(-1, 2, 3, 4, 5)))
              .getTransaction()
              .getMessage()
              .getConfig());
    }
    assertEquals(declaredFields, writtenFields);
  }

  private static List<Pubkey> keys(List<ByteString> keys) {
    return keys.stream().map(key -> Pubkey.of(key.toByteArray())).toList();
  }

  /// Serializes a transaction as both kinds of update, parses them, and records their fields.
  /// Returns the transaction of the `SubscribeUpdate`.
  private SubscribeUpdateTransactionInfo writeAndParse(
      LookupTableResolver tables,
      int version,
      List<AddressLookup> lookups,
      TransactionConfig config)
      throws Exception {
    var instruction = new CompiledInstruction(2, Octets.of((byte) 1), Octets.of(new byte[300]));
    byte[] bytes =
        new Transaction(
                Collections.nCopies(2, Signature.of(new byte[64])),
                new Message(
                    version, 2, 1, 1, KEYS, Hash.ZERO, List.of(instruction), lookups, config))
            .toByteArray();
    var view = new TransactionView();
    assertEquals(TransactionRefusal.NONE, view.parse(bytes, 0, bytes.length));
    var accounts = new TransactionAccounts();
    while (tables.resolve(view, 0, false, accounts) == Resolution.PENDING) {
      tables.fetch();
    }
    var update =
        SubscribeUpdate.parseFrom(
            new TransactionWriter().update(POSITION, 7, view, accounts, true));
    var deshred =
        SubscribeUpdateDeshred.parseFrom(
            new TransactionWriter()
                .deshred(POSITION, view, accounts, System.nanoTime() - 600_000_000_000L));
    long seconds = update.getCreatedAt().getSeconds() - deshred.getCreatedAt().getSeconds();
    assertTrue(seconds > 540 && seconds <= 601, "the shred arrived ten minutes ago: " + seconds);
    recordFields(update.getTransaction());
    recordFields(deshred.getDeshredTransaction());
    return update.getTransaction().getTransaction();
  }

  /// Recursively adds the fields of a message, or of a list of messages, to `declaredFields` and
  /// `writtenFields`. Fails if a message has a field that the schema does not declare.
  private void recordFields(Object value) {
    if (value instanceof List<?> list) {
      list.forEach(this::recordFields);
    } else if (value instanceof MessageOrBuilder message) {
      assertEquals(Map.of(), message.getUnknownFields().asMap());
      message.getDescriptorForType().getFields().stream()
          .map(FieldDescriptor::getFullName)
          .forEach(declaredFields::add);
      message
          .getAllFields()
          .forEach(
              (field, fieldValue) -> {
                writtenFields.add(field.getFullName());
                recordFields(fieldValue);
              });
    }
  }

  @FuzzTest
  void anyParsedTransactionSerializesToValidProtobuf(byte[] bytes) throws Exception {
    var view = new TransactionView();
    if (bytes != null && view.parse(bytes, 0, bytes.length) == TransactionRefusal.NONE) {
      var accounts = new TransactionAccounts();
      TestResolvers.offline().resolve(view, 0, false, accounts);
      recordFields(
          SubscribeUpdate.parseFrom(
              new TransactionWriter().update(POSITION, 0, view, accounts, true)));
    }
  }
}
