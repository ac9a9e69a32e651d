package org.vexor.turbine.repair;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.turbine.merkle.MerkleTree;
import org.vexor.turbine.store.IdentifiedBlock;

/// Builds the responses to repair requests from the stored blocks. Not thread-safe. The responses
/// have these little-endian layouts, with sizes in bytes:
///
/// ```
/// shred         the shred | u32 nonce
/// parent        u32 0 | u32 FEC sets | u64 parent slot | parent block ID 32 | proof | u32 nonce
/// FEC set root  u32 1 | first 20 bytes of the root | proof | u32 nonce
/// ```
///
/// A proof is a u64 length in bytes, followed by 20 bytes per Merkle tree level, lowest first.
final class RepairResponses {
  /// The maximum number of slots in the response to an orphan request, which is a request for the
  /// highest shred of a slot and of each of its ancestors.
  private static final int MAX_ANCESTORS = 11;

  private static final int PARENT_HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES + Hash.LENGTH;
  private static final int ROOT_HEADER_BYTES = Integer.BYTES + PROOF_ENTRY_BYTES;

  private final StoredBlocks blocks;

  RepairResponses(StoredBlocks blocks) {
    this.blocks = blocks;
  }

  /// Returns the response packets. The list is empty if the data is not stored, because the
  /// protocol has no negative response.
  List<byte[]> responsesTo(RepairRequest request, boolean isStaked) {
    if (request.kind() == RepairRequest.Kind.ORPHAN) {
      return ancestors(request, isStaked);
    }
    return blocks
        .of(request.slot(), isStaked)
        .flatMap(block -> singleResponse(request, block))
        .stream()
        .toList();
  }

  private static Optional<byte[]> singleResponse(RepairRequest request, StoredBlock block) {
    return switch (request.kind()) {
      case SHRED -> block.shred(request.index()).map(shred -> shred(shred, request));
      case HIGHEST ->
          block
              .highest()
              .filter(_ -> request.index() >= 0 && block.highestIndex() >= request.index())
              .map(shred -> shred(shred, request));
      case SHRED_OF_BLOCK ->
          requestedIdentity(request, block)
              .flatMap(_ -> block.shred(request.index()))
              .map(shred -> shred(shred, request));
      case PARENT -> requestedIdentity(request, block).map(id -> parent(id, request));
      case SET_ROOT ->
          requestedIdentity(request, block)
              .filter(id -> request.index() % SET_SHREDS == 0)
              .filter(id -> request.index() / SET_SHREDS < id.sets())
              .map(id -> setRoot(id, request));
      case ORPHAN -> Optional.empty();
    };
  }

  private static Optional<IdentifiedBlock> requestedIdentity(
      RepairRequest request, StoredBlock block) {
    return block.identity().filter(id -> id.block().id().equals(request.block()));
  }

  private List<byte[]> ancestors(RepairRequest request, boolean isStaked) {
    List<byte[]> responses = new ArrayList<>();
    long slot = request.slot();
    while (responses.size() < MAX_ANCESTORS) {
      Optional<StoredBlock> block =
          blocks.of(slot, isStaked).filter(stored -> stored.highestIndex() >= 0);
      if (block.isEmpty()) {
        break;
      }
      block.get().highest().ifPresent(shred -> responses.add(shred(shred, request)));
      long parent = block.get().parentSlot();
      if (parent == slot) {
        break;
      }
      slot = parent;
    }
    return responses;
  }

  private static byte[] shred(byte[] shred, RepairRequest request) {
    return packet(shred.length, 0).put(shred).putInt(request.nonce()).array();
  }

  private static byte[] parent(IdentifiedBlock id, RepairRequest request) {
    byte[] proof = proof(id, id.sets());
    return packet(PARENT_HEADER_BYTES, proof.length)
        .putInt(0)
        .putInt(id.sets())
        .putLong(id.parent().slot())
        .put(id.parent().id().bytes())
        .putLong(proof.length)
        .put(proof)
        .putInt(request.nonce())
        .array();
  }

  private static byte[] setRoot(IdentifiedBlock id, RepairRequest request) {
    int set = (int) request.index() / SET_SHREDS;
    byte[] proof = proof(id, set);
    return packet(ROOT_HEADER_BYTES, proof.length)
        .putInt(1)
        .put(id.tree().bytes(), id.tree().leafAt(set), PROOF_ENTRY_BYTES)
        .putLong(proof.length)
        .put(proof)
        .putInt(request.nonce())
        .array();
  }

  private static byte[] proof(IdentifiedBlock id, int leaf) {
    byte[] proof = new byte[MerkleTree.proofEntries(id.sets() + 1) * PROOF_ENTRY_BYTES];
    id.tree().writeProof(leaf, proof, 0);
    return proof;
  }

  private static ByteBuffer packet(int headerBytes, int proof) {
    int length = headerBytes + Integer.BYTES + (proof == 0 ? 0 : Long.BYTES + proof);
    return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
  }
}
