package org.vexor.serve.stream.geyser;

import com.google.protobuf.Timestamp;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.time.Instant;
import org.vexor.proto.StorageProto.CompiledInstruction;
import org.vexor.proto.StorageProto.Message;
import org.vexor.proto.StorageProto.MessageAddressTableLookup;
import org.vexor.proto.StorageProto.MessageHeader;
import org.vexor.proto.StorageProto.Transaction;
import org.vexor.proto.StorageProto.TransactionConfig;
import org.vexor.proto.StorageProto.TransactionStatusMeta;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateBlock;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateDeshredTransaction;
import org.vexor.proto.SubscribeUpdateDeshredTransactionInfo;
import org.vexor.proto.SubscribeUpdateTransaction;
import org.vexor.proto.SubscribeUpdateTransactionInfo;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.InstructionCursor;
import org.vexor.solana.transaction.LookupCursor;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.StreamEvent;

/// Serializes Yellowstone transaction updates directly from a transaction's wire bytes, which
/// avoids the dozens of objects that the generated protobuf builders would allocate. The caller
/// adds the `filters` field. Not thread-safe.
final class TransactionWriter {
  /// Bits 0 and 1 of a version 1 transaction's config mask (SIMD-0385). Together they select the
  /// two 32-bit halves of the priority fee.
  private static final int PRIORITY_FEE_BITS = 0b11;

  /// The protobuf field numbers of the values that bits 2, 3 and 4 of the config mask select.
  private static final int[] LIMIT_FIELDS = {
    TransactionConfig.COMPUTE_UNIT_LIMIT_FIELD_NUMBER,
    TransactionConfig.LOADED_ACCOUNTS_DATA_SIZE_LIMIT_FIELD_NUMBER,
    TransactionConfig.HEAP_SIZE_FIELD_NUMBER
  };

  private static final VarHandle LITTLE_ENDIAN_INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private final ProtoWriter out = new ProtoWriter();
  private final InstructionCursor instructions = new InstructionCursor();
  private final LookupCursor lookups = new LookupCursor();

  /// Serializes a `SubscribeUpdate` with the transaction.
  ///
  /// @param index the index of the transaction in its block
  /// @param withMeta whether to add a placeholder `meta` field, whose only data are the addresses
  ///   loaded from lookup tables
  byte[] update(
      BatchPosition position,
      int index,
      TransactionView view,
      TransactionAccounts accounts,
      boolean withMeta) {
    int updateStart = out.clear().begin(SubscribeUpdate.TRANSACTION_FIELD_NUMBER);
    writeInfoField(
        SubscribeUpdateTransaction.TRANSACTION_FIELD_NUMBER, index, view, accounts, withMeta);
    out.number(SubscribeUpdateTransaction.SLOT_FIELD_NUMBER, position.slot())
        .number(SubscribeUpdateTransaction.BANK_ID_FIELD_NUMBER, position.bankId())
        .end(updateStart);
    return finishWithTimestamp(SubscribeUpdate.CREATED_AT_FIELD_NUMBER, /* ageNs= */ 0);
  }

  /// Serializes the transaction as a `transactions` field of a `SubscribeUpdateBlock`. The
  /// parameters are those of [#update].
  byte[] blockField(
      int index, TransactionView view, TransactionAccounts accounts, boolean withMeta) {
    out.clear();
    writeInfoField(SubscribeUpdateBlock.TRANSACTIONS_FIELD_NUMBER, index, view, accounts, withMeta);
    return out.toByteArray();
  }

  /// Writes a field of the type `SubscribeUpdateTransactionInfo`.
  private void writeInfoField(
      int field, int index, TransactionView view, TransactionAccounts accounts, boolean withMeta) {
    int infoStart = out.begin(field);
    writeInfo(view);
    if (withMeta) {
      int metaStart = out.begin(SubscribeUpdateTransactionInfo.META_FIELD_NUMBER);
      writeLoadedAddresses(
          view,
          accounts,
          TransactionStatusMeta.LOADED_WRITABLE_ADDRESSES_FIELD_NUMBER,
          TransactionStatusMeta.LOADED_READONLY_ADDRESSES_FIELD_NUMBER);
      out.number(TransactionStatusMeta.INNER_INSTRUCTIONS_NONE_FIELD_NUMBER, 1)
          .number(TransactionStatusMeta.LOG_MESSAGES_NONE_FIELD_NUMBER, 1)
          .number(TransactionStatusMeta.RETURN_DATA_NONE_FIELD_NUMBER, 1)
          .end(metaStart);
    }
    out.number(SubscribeUpdateTransactionInfo.INDEX_FIELD_NUMBER, index);
    if (withMeta && !accounts.isComplete()) {
      out.number(SubscribeUpdateTransactionInfo.LOADED_ADDRESSES_MISSING_FIELD_NUMBER, 1);
    }
    out.end(infoStart);
  }

  /// Serializes a `SubscribeUpdateDeshred` with the transaction.
  ///
  /// @param receivedNs the arrival time of its shred, or [StreamEvent#NO_TIME]
  byte[] deshred(
      BatchPosition position, TransactionView view, TransactionAccounts accounts, long receivedNs) {
    int updateStart = out.clear().begin(SubscribeUpdateDeshred.DESHRED_TRANSACTION_FIELD_NUMBER);
    int infoStart = out.begin(SubscribeUpdateDeshredTransaction.TRANSACTION_FIELD_NUMBER);
    writeInfo(view);
    writeLoadedAddresses(
        view,
        accounts,
        SubscribeUpdateDeshredTransactionInfo.LOADED_WRITABLE_ADDRESSES_FIELD_NUMBER,
        SubscribeUpdateDeshredTransactionInfo.LOADED_READONLY_ADDRESSES_FIELD_NUMBER);
    out.number(
        SubscribeUpdateDeshredTransactionInfo.COMPLETED_DATA_SET_STARTING_SHRED_INDEX_FIELD_NUMBER,
        position.firstShred());
    out.number(
        SubscribeUpdateDeshredTransactionInfo
            .COMPLETED_DATA_SET_ENDING_SHRED_INDEX_EXCLUSIVE_FIELD_NUMBER,
        position.lastShred() + 1L);
    if (!accounts.isComplete()) {
      out.number(SubscribeUpdateDeshredTransactionInfo.LOADED_ADDRESSES_MISSING_FIELD_NUMBER, 1);
    }
    out.end(infoStart)
        .number(SubscribeUpdateDeshredTransaction.SLOT_FIELD_NUMBER, position.slot())
        .end(updateStart);
    long ageNs = receivedNs == StreamEvent.NO_TIME ? 0 : System.nanoTime() - receivedNs;
    return finishWithTimestamp(SubscribeUpdateDeshred.CREATED_AT_FIELD_NUMBER, ageNs);
  }

  private byte[] finishWithTimestamp(int timestampField, long ageNs) {
    Instant time = Instant.now().minusNanos(ageNs);
    int timestampStart = out.begin(timestampField);
    return out.number(Timestamp.SECONDS_FIELD_NUMBER, time.getEpochSecond())
        .number(Timestamp.NANOS_FIELD_NUMBER, time.getNano())
        .end(timestampStart)
        .toByteArray();
  }

  /// Writes the addresses loaded from lookup tables. If any of them is unknown, it writes none,
  /// since instructions refer to accounts by position.
  private void writeLoadedAddresses(
      TransactionView view, TransactionAccounts accounts, int writableField, int readonlyField) {
    for (int i = view.accountCount(); accounts.isComplete() && i < accounts.count(); i++) {
      out.bytes(
          i < accounts.writableEnd() ? writableField : readonlyField,
          accounts.packed(),
          i * Pubkey.LENGTH,
          Pubkey.LENGTH);
    }
  }

  /// Writes the fields that `SubscribeUpdateTransactionInfo` and
  /// `SubscribeUpdateDeshredTransactionInfo` have in common.
  private void writeInfo(TransactionView view) {
    if (view.signatureCount() > 0) {
      out.bytes(
          SubscribeUpdateTransactionInfo.SIGNATURE_FIELD_NUMBER,
          view.bytes(),
          view.signatureOffset(0),
          Signature.LENGTH);
    }
    out.number(SubscribeUpdateTransactionInfo.IS_VOTE_FIELD_NUMBER, view.isSimpleVote() ? 1 : 0);
    int transactionStart = out.begin(SubscribeUpdateTransactionInfo.TRANSACTION_FIELD_NUMBER);
    for (int i = 0; i < view.signatureCount(); i++) {
      out.bytes(
          Transaction.SIGNATURES_FIELD_NUMBER,
          view.bytes(),
          view.signatureOffset(i),
          Signature.LENGTH);
    }
    int messageStart = out.begin(Transaction.MESSAGE_FIELD_NUMBER);
    writeMessage(view);
    out.end(messageStart).end(transactionStart);
  }

  private void writeMessage(TransactionView view) {
    byte[] bytes = view.bytes();
    int headerStart = out.begin(Message.HEADER_FIELD_NUMBER);
    out.number(MessageHeader.NUM_REQUIRED_SIGNATURES_FIELD_NUMBER, view.requiredSignatures())
        .number(MessageHeader.NUM_READONLY_SIGNED_ACCOUNTS_FIELD_NUMBER, view.readonlySigned())
        .number(MessageHeader.NUM_READONLY_UNSIGNED_ACCOUNTS_FIELD_NUMBER, view.readonlyUnsigned())
        .end(headerStart);
    for (int i = 0; i < view.accountCount(); i++) {
      out.bytes(Message.ACCOUNT_KEYS_FIELD_NUMBER, bytes, view.accountOffset(i), Pubkey.LENGTH);
    }
    out.bytes(Message.RECENT_BLOCKHASH_FIELD_NUMBER, bytes, view.blockhashOffset(), Hash.LENGTH);
    for (var cursor = instructions.wrap(view); cursor.next(); ) {
      int instructionStart = out.begin(Message.INSTRUCTIONS_FIELD_NUMBER);
      out.number(CompiledInstruction.PROGRAM_ID_INDEX_FIELD_NUMBER, cursor.programIndex());
      out.bytes(
          CompiledInstruction.ACCOUNTS_FIELD_NUMBER,
          bytes,
          cursor.accountsOffset(),
          cursor.accountCount());
      out.bytes(
              CompiledInstruction.DATA_FIELD_NUMBER,
              bytes,
              cursor.dataOffset(),
              cursor.dataLength())
          .end(instructionStart);
    }
    out.number(Message.VERSIONED_FIELD_NUMBER, view.version() == TransactionView.LEGACY ? 0 : 1);
    for (var cursor = lookups.wrap(view); cursor.next(); ) {
      int lookupStart = out.begin(Message.ADDRESS_TABLE_LOOKUPS_FIELD_NUMBER);
      out.bytes(
          MessageAddressTableLookup.ACCOUNT_KEY_FIELD_NUMBER,
          bytes,
          cursor.tableOffset(),
          Pubkey.LENGTH);
      out.bytes(
          MessageAddressTableLookup.WRITABLE_INDEXES_FIELD_NUMBER,
          bytes,
          cursor.writableOffset(),
          cursor.writableCount());
      out.bytes(
          MessageAddressTableLookup.READONLY_INDEXES_FIELD_NUMBER,
          bytes,
          cursor.readonlyOffset(),
          cursor.readonlyCount());
      out.end(lookupStart);
    }
    if (view.version() == 1 && view.accountCount() > 0) {
      writeConfig(view);
    }
  }

  private void writeConfig(TransactionView view) {
    int configStart = out.begin(Message.CONFIG_FIELD_NUMBER);
    if ((view.configMask() & PRIORITY_FEE_BITS) == PRIORITY_FEE_BITS) {
      out.number(
          TransactionConfig.PRIORITY_FEE_FIELD_NUMBER,
          configWord(view, 0) | configWord(view, 1) << Integer.SIZE);
    }
    for (int i = 0; i < LIMIT_FIELDS.length; i++) {
      if ((view.configMask() & 1 << (i + 2)) != 0) {
        out.number(LIMIT_FIELDS[i], configWord(view, i + 2));
      }
    }
    out.end(configStart);
  }

  /// Reads the 32-bit config value that `bit` of the config mask selects. The values follow the
  /// account keys, one for each set bit.
  private static long configWord(TransactionView view, int bit) {
    int configOffset = view.accountOffset(0) + view.accountCount() * Pubkey.LENGTH;
    int precedingWords = Integer.bitCount(view.configMask() & ((1 << bit) - 1));
    return Integer.toUnsignedLong(
        (int) LITTLE_ENDIAN_INT.get(view.bytes(), configOffset + precedingWords * Integer.BYTES));
  }
}
