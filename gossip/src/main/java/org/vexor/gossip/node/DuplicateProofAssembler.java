package org.vexor.gossip.node;

import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.vexor.base.BoundedMaps;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.Octets;

/// Reassembles duplicate shred proofs from their chunks. Incomplete proofs are bounded in number;
/// the oldest is evicted first.
final class DuplicateProofAssembler {
  private static final int MAX_INCOMPLETE = 1024;

  /// The maximum number of chunks accepted per proof. A proof of two full-size shreds needs three.
  private static final int MAX_CHUNKS = 4;

  private final Map<Key, Map<Integer, Octets>> incomplete = BoundedMaps.fifo(MAX_INCOMPLETE);

  /// Adds a chunk, and returns the proof if it is now complete and valid.
  Optional<DuplicateProof> add(CrdsData.DuplicateShred chunk) {
    if (chunk.chunkCount() > MAX_CHUNKS) {
      return Optional.empty();
    }
    var key = new Key(chunk.owner(), chunk.slot(), chunk.chunkCount());
    Map<Integer, Octets> chunks = incomplete.computeIfAbsent(key, k -> new LinkedHashMap<>());
    chunks.put(chunk.chunkIndex(), chunk.chunk());
    if (chunks.size() < chunk.chunkCount()) {
      return Optional.empty();
    }
    incomplete.remove(key);
    var bytes = new ByteArrayOutputStream();
    for (int i = 0; i < chunk.chunkCount(); i++) {
      bytes.writeBytes(chunks.getOrDefault(i, Octets.EMPTY).bytes());
    }
    return DuplicateProof.read(chunk.owner(), chunk.slot(), bytes.toByteArray());
  }

  private record Key(Pubkey witness, long slot, int chunks) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byWitness = witness.compareTo(other.witness);
      int bySlot = byWitness != 0 ? byWitness : Long.compare(slot, other.slot);
      return bySlot != 0 ? bySlot : Integer.compare(chunks, other.chunks);
    }
  }
}
