package org.vexor.turbine.repair;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;

/// A repair request from another node.
///
/// @param sender the identity that must have signed the request
/// @param nonce a number that the response must echo
/// @param index the index of a data shred; 0 for request kinds without an index
/// @param block the block ID; zero for request kinds without one
record RepairRequest(Kind kind, Pubkey sender, int nonce, long slot, long index, Hash block) {
  static final int SENDER_OFFSET = 68;
  static final int MAX_BYTES = 188;

  private static final int RECIPIENT_OFFSET = 100;
  private static final int TIMESTAMP_OFFSET = 132;
  private static final int NONCE_OFFSET = 140;
  private static final int BODY_OFFSET = 144;

  /// The maximum clock skew between the two nodes.
  private static final long MAX_SKEW_MS = 600_000;

  /// The request types, each with its wire tag and its packet length in bytes.
  enum Kind {
    /// Requests the data shred with an index.
    SHRED(8, 160),

    /// Requests the slot's highest data shred, if it has at least the given index.
    HIGHEST(9, 160),

    /// Requests the highest data shred of a slot and of each of its nearest ancestors.
    ORPHAN(10, 152),

    /// Requests the parent and the FEC set count of a block, by block ID.
    PARENT(12, 184),

    /// Requests the Merkle root of one FEC set of a block, by block ID.
    SET_ROOT(13, 188),

    /// Requests a data shred of a block, by block ID.
    SHRED_OF_BLOCK(14, 188);

    private final int tag;
    private final int bytes;

    Kind(int tag, int bytes) {
      this.tag = tag;
      this.bytes = bytes;
    }

    /// Returns a packet of this kind's length that holds only the tag.
    byte[] packet() {
      byte[] packet = new byte[bytes];
      packet[0] = (byte) tag;
      return packet;
    }

    /// Returns the tag of a ping that is sent instead of the response. Agave encodes that ping as a
    /// variant of the response's enum type, so the tag depends on the kind of request.
    int pingTag() {
      return this == PARENT || this == SET_ROOT ? 2 : 0;
    }
  }

  /// Parses a request, without verifying its signature.
  ///
  /// @param self this node's identity, which must be the request's recipient
  /// @param nowMs the Unix time in milliseconds
  /// @return empty if the request is malformed, stale or addressed to another node
  static Optional<RepairRequest> read(byte[] packet, Pubkey self, long nowMs) {
    if (packet.length < BODY_OFFSET + Long.BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(packet).order(ByteOrder.LITTLE_ENDIAN);
    long skewMs = in.getLong(TIMESTAMP_OFFSET) - nowMs;
    if (skewMs > MAX_SKEW_MS
        || skewMs < -MAX_SKEW_MS
        || !self.matches(packet, RECIPIENT_OFFSET)
        || self.matches(packet, SENDER_OFFSET)) {
      return Optional.empty();
    }
    for (Kind kind : Kind.values()) {
      if (kind.tag == in.getInt(0) && kind.bytes == packet.length) {
        return Optional.of(parseBody(kind, packet, in)).filter(request -> request.slot >= 0);
      }
    }
    return Optional.empty();
  }

  private static RepairRequest parseBody(Kind kind, byte[] packet, ByteBuffer in) {
    int afterSlotOffset = BODY_OFFSET + Long.BYTES;
    long index =
        switch (kind) {
          case SHRED, HIGHEST -> in.getLong(afterSlotOffset);
          case ORPHAN, PARENT -> 0;
          case SET_ROOT -> Integer.toUnsignedLong(in.getInt(afterSlotOffset + Hash.LENGTH));
          case SHRED_OF_BLOCK -> Integer.toUnsignedLong(in.getInt(afterSlotOffset));
        };
    Hash block =
        switch (kind) {
          case SHRED, HIGHEST, ORPHAN -> Hash.ZERO;
          case PARENT, SET_ROOT -> Hash.of(packet, afterSlotOffset);
          case SHRED_OF_BLOCK -> Hash.of(packet, afterSlotOffset + Integer.BYTES);
        };
    return new RepairRequest(
        kind,
        Pubkey.of(packet, SENDER_OFFSET),
        in.getInt(NONCE_OFFSET),
        in.getLong(BODY_OFFSET),
        index,
        block);
  }
}
