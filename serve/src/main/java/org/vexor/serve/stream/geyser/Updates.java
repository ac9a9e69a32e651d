package org.vexor.serve.stream.geyser;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Timestamp;
import java.time.Instant;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.proto.BlockFooterFinalCert;
import org.vexor.proto.BlockFooterVotesAggregate;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateBlockFooter;
import org.vexor.proto.SubscribeUpdateBlockMeta;
import org.vexor.proto.SubscribeUpdateEntry;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlsAggregate;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.turbine.entries.StreamEvent;

/// Static helpers that build and serialize parts of Yellowstone updates: slot statuses, block
/// metadata, block footers, timestamps and filter names.
final class Updates {
  /// An empty `filters` field. No client library hides an update that names no filter.
  static final byte[] NO_NAMES = {};

  private Updates() {}

  /// The `dead_error` text for a block whose leader has switched to another parent. Do not change
  /// it: clients of earlier releases parse the shred index out of this text.
  static String parentUpdatedReason(int firstShred) {
    return "the leader switched to another parent: discard the transactions before shred %d"
        .formatted(firstShred);
  }

  static Timestamp now() {
    Instant now = Instant.now();
    return Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build();
  }

  /// Serializes filter names as the `filters` field, which has the same field number in
  /// `SubscribeUpdate` and `SubscribeUpdateDeshred`.
  static byte[] names(Collection<String> names) {
    return SubscribeUpdate.newBuilder().addAllFilters(names).build().toByteArray();
  }

  /// Serializes an update as a message body that subscribers can share.
  static Encoded.Body body(MessageLite.Builder update) {
    return new Encoded.Body(update.build().toByteArray());
  }

  static SubscribeUpdateSlot.Builder slot(long slot, SlotStatus status) {
    return SubscribeUpdateSlot.newBuilder().setSlot(slot).setStatus(status);
  }

  /// Passes each entry of a batch to `consumer`. Uses `reader` to parse the batch.
  static void forEachEntry(
      EntryBatchReader reader, StreamEvent.Batch batch, Consumer<SubscribeUpdateEntry> consumer) {
    int entryIndex = batch.firstEntry();
    int transactionIndex = batch.firstTransaction();
    var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
    while (reader.nextEntry()) {
      consumer.accept(
          SubscribeUpdateEntry.newBuilder()
              .setSlot(batch.slot())
              .setBankId(batch.bankId())
              .setIndex(entryIndex++)
              .setNumHashes(reader.numHashes())
              .setHash(ByteString.copyFrom(batch.bytes(), reader.hashOffset(), Hash.LENGTH))
              .setExecutedTransactionCount(reader.transactionCount())
              .setStartingTransactionIndex(transactionIndex)
              .build());
      transactionIndex += reader.transactionCount();
    }
  }

  static SubscribeUpdateBlockMeta.Builder meta(StreamEvent.Completed block) {
    var meta =
        SubscribeUpdateBlockMeta.newBuilder()
            .setSlot(block.slot())
            .setBankId(block.bankId())
            .setBlockhash(block.blockhash().toString())
            .setParentSlot(block.parent())
            .setExecutedTransactionCount(block.transactions())
            .setEntriesCount(block.entries());
    block
        .footer()
        .ifPresent(
            footer ->
                meta.getBlockTimeBuilder()
                    .setTimestamp(TimeUnit.NANOSECONDS.toSeconds(footer.producerTimeNs())));
    return meta;
  }

  static SubscribeUpdateBlockFooter.Builder footer(
      long slot, long bankId, Footer footer, boolean withCertificates) {
    var update =
        SubscribeUpdateBlockFooter.newBuilder()
            .setSlot(slot)
            .setBankId(bankId)
            .setBankHash(bytes(footer.bankHash()))
            .setBlockProducerTimeNanos(footer.producerTimeNs())
            .setBlockUserAgent(ByteString.copyFromUtf8(footer.agent()));
    if (withCertificates) {
      footer.finality().map(Updates::finalCertificate).ifPresent(update::setBlockFinalCert);
      footer
          .skipReward()
          .ifPresent(
              reward ->
                  update
                      .getSkipRewardCertBuilder()
                      .setSlot(reward.slot())
                      .setAggregate(votesAggregate(reward.votes(), ByteString.EMPTY)));
      footer
          .notarReward()
          .ifPresent(
              reward ->
                  update
                      .getNotarRewardCertBuilder()
                      .setSlot(reward.slot())
                      .setAggregate(votesAggregate(reward.votes(), bytes(reward.blockId()))));
    }
    return update;
  }

  private static BlockFooterFinalCert finalCertificate(FinalCertificate certificate) {
    ByteString id = bytes(certificate.blockId());
    var message =
        BlockFooterFinalCert.newBuilder()
            .setSlot(certificate.slot())
            .setFinalAggregate(
                votesAggregate(
                    certificate.finalized(), certificate.isFast() ? id : ByteString.EMPTY));
    certificate
        .notarized()
        .ifPresent(notarized -> message.setNotarAggregate(votesAggregate(notarized, id)));
    return message.build();
  }

  private static BlockFooterVotesAggregate votesAggregate(BlsAggregate votes, ByteString blockId) {
    return BlockFooterVotesAggregate.newBuilder()
        .setSignature(ByteString.copyFrom(votes.signature().bytes()))
        .setSignerBitmap(ByteString.copyFrom(votes.bitmap().bytes()))
        .setBlockId(blockId)
        .build();
  }

  static ByteString bytes(Hash hash) {
    return ByteString.copyFrom(hash.bytes());
  }
}
