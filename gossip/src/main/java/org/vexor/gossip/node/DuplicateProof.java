package org.vexor.gossip.node;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.transaction.Octets;

/// A claim that a leader signed two conflicting shreds. A received proof is only checked to hold
/// two different shreds of `slot`. The leader's signatures and the conflict itself are not
/// verified, because gossip has no leader schedule.
///
/// @param witness the node that published the proof
@API(status = API.Status.STABLE)
public record DuplicateProof(Pubkey witness, long slot, Octets first, Octets second) {
  /// The offset of the slot number in a shred, after the signature and the variant byte.
  private static final int SLOT_OFFSET = 65;

  private static final int DATAGRAM_BYTES = 1232;

  /// The maximum chunk size: a packet minus 115 bytes of message overhead and 63 bytes of
  /// `DuplicateShred` header.
  private static final int CHUNK_BYTES = DATAGRAM_BYTES - 115 - 63;

  /// Decodes a proof from its concatenated chunks; empty if it is invalid.
  static Optional<DuplicateProof> read(Pubkey witness, long slot, byte[] bytes) {
    var in = new WireReader(bytes);
    byte[] first = shred(in);
    byte[] second = shred(in);
    in.expectEnd();
    boolean valid =
        in.ok() && slotOf(first) == slot && slotOf(second) == slot && !Arrays.equals(first, second);
    return valid
        ? Optional.of(new DuplicateProof(witness, slot, Octets.of(first), Octets.of(second)))
        : Optional.empty();
  }

  private static byte[] shred(WireReader in) {
    byte[] shred = new byte[in.vecLength(1, DATAGRAM_BYTES)];
    in.bytes(shred);
    return shred;
  }

  private static long slotOf(byte[] shred) {
    return shred.length < SLOT_OFFSET + Long.BYTES
        ? -1
        : new WireReader(Arrays.copyOfRange(shred, SLOT_OFFSET, SLOT_OFFSET + Long.BYTES)).u64();
  }

  /// Splits this proof into CRDS values.
  ///
  /// @param firstIndex the CRDS index of the first chunk; the others follow consecutively
  List<CrdsData> chunks(int firstIndex, long nowMs) {
    var out = new WireWriter(new byte[16 + first.length() + second.length()]);
    out.vecLength(first.length()).bytes(first.bytes());
    out.vecLength(second.length()).bytes(second.bytes());
    byte[] bytes = out.toByteArray();
    int count = (bytes.length + CHUNK_BYTES - 1) / CHUNK_BYTES;
    var chunks = new ArrayList<CrdsData>(count);
    for (int i = 0; i < count; i++) {
      int start = i * CHUNK_BYTES;
      int length = Math.min(CHUNK_BYTES, bytes.length - start);
      int index = (firstIndex + i) % CrdsData.DuplicateShred.COUNT;
      chunks.add(
          new CrdsData.DuplicateShred(
              index, witness, nowMs, slot, 0, 0, count, i, Octets.of(bytes, start, length)));
    }
    return chunks;
  }
}
