package org.vexor.solana.entry;

import static org.vexor.solana.entry.MarkerReader.*;

import java.nio.charset.StandardCharsets;
import org.vexor.solana.Hash;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.GenesisCertificate;
import org.vexor.solana.entry.BlockComponent.GivenUp;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.Marker;
import org.vexor.solana.entry.BlockComponent.UpdateParent;

/// Serializes block markers; the inverse of [MarkerReader].
final class MarkerWriter {
  private static final int MAX_BODY_BYTES = 0xffff;
  private static final int MAX_AGENT_BYTES = 0xff;

  /// Not a wire type: an aborted block's marker has neither type nor body.
  private static final int GIVEN_UP = -1;

  private MarkerWriter() {}

  static byte[] write(Marker marker) {
    WireWriter body = new WireWriter(new byte[MAX_BODY_BYTES]);
    int kind =
        switch (marker) {
          case GivenUp() -> GIVEN_UP;
          case Header(long parentSlot, Hash parentBlockId) -> {
            body.u8(BODY_VERSION).u64(parentSlot).bytes(parentBlockId.bytes());
            yield HEADER;
          }
          case UpdateParent(long parentSlot, Hash parentBlockId) -> {
            body.u8(BODY_VERSION).u64(parentSlot).bytes(parentBlockId.bytes());
            yield UPDATE_PARENT;
          }
          case GenesisCertificate certificate -> {
            genesisCertificate(certificate, body);
            yield GENESIS_CERTIFICATE;
          }
          case Footer footer -> {
            footer(footer, body);
            yield FOOTER;
          }
        };
    if (kind == GIVEN_UP) {
      return new byte[EntryBatchReader.COUNT_BYTES];
    }
    if (!body.ok()) {
      throw new IllegalArgumentException(
          "the block marker exceeds " + MAX_BODY_BYTES + " bytes: its bitmaps are too long");
    }
    byte[] bytes = body.toByteArray();
    return new WireWriter(new byte[PREFIX_BYTES + bytes.length])
        .u64(0)
        .u16(VERSION)
        .u8(kind)
        .u16(bytes.length)
        .bytes(bytes)
        .toByteArray();
  }

  private static void footer(Footer footer, WireWriter body) {
    byte[] agent = footer.agent().getBytes(StandardCharsets.UTF_8);
    requireAtMost(agent.length, MAX_AGENT_BYTES, "the user agent");
    body.u8(BODY_VERSION).bytes(footer.bankHash().bytes()).u64(footer.producerTimeNs());
    body.u8(agent.length).bytes(agent);
    body.option(footer.finality().isPresent());
    footer
        .finality()
        .ifPresent(
            certificate -> {
              body.u64(certificate.slot()).bytes(certificate.blockId().bytes());
              aggregate(certificate.finalized(), body);
              body.option(certificate.notarized().isPresent());
              certificate.notarized().ifPresent(votes -> aggregate(votes, body));
            });
    body.option(footer.skipReward().isPresent());
    footer.skipReward().ifPresent(reward -> reward(reward.votes(), body.u64(reward.slot())));
    body.option(footer.notarReward().isPresent());
    footer
        .notarReward()
        .ifPresent(
            reward ->
                reward(reward.votes(), body.u64(reward.slot()).bytes(reward.blockId().bytes())));
  }

  private static void genesisCertificate(GenesisCertificate certificate, WireWriter body) {
    byte[] bitmap = certificate.votes().bitmap().bytes();
    requireAtMost(bitmap.length, MAX_GENESIS_BITMAP_BYTES, "the bitmap of a genesis certificate");
    body.u64(certificate.slot()).bytes(certificate.blockId().bytes());
    signature(certificate.votes(), BlsAggregate.UNCOMPRESSED_BYTES, body);
    body.vecLength(bitmap.length).bytes(bitmap);
  }

  private static void aggregate(BlsAggregate votes, WireWriter body) {
    signature(votes, BlsAggregate.COMPRESSED_BYTES, body);
    requireAtMost(votes.bitmap().length(), MAX_BODY_BYTES, "a bitmap");
    body.u16(votes.bitmap().length()).bytes(votes.bitmap().bytes());
  }

  private static void reward(BlsAggregate votes, WireWriter body) {
    signature(votes, BlsAggregate.COMPRESSED_BYTES, body);
    requireAtMost(votes.bitmap().length(), MAX_BODY_BYTES, "a bitmap");
    body.shortVec(votes.bitmap().length()).bytes(votes.bitmap().bytes());
  }

  private static void signature(BlsAggregate votes, int length, WireWriter body) {
    if (votes.signature().length() != length) {
      throw new IllegalArgumentException(
          "the signature in a block marker must have "
              + length
              + " bytes, got "
              + votes.signature().length());
    }
    body.bytes(votes.signature().bytes());
  }

  private static void requireAtMost(int length, int max, String description) {
    if (length > max) {
      throw new IllegalArgumentException(
          description + " must not exceed " + max + " bytes, got " + length);
    }
  }
}
