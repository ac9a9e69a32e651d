package org.vexor.turbine.repair;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.merkle.BlockIdProof;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredFilter;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Fetches one block by its block ID. It requests the block's parent and FEC set count first, then
/// the Merkle root of each FEC set, and then that set's data shreds. Each response is accepted only
/// if its Merkle proof ties it to the block ID. Not thread-safe.
final class BlockFetch {
  private static final int MAX_SETS = ShredFilter.DEFAULT_INDEX_LIMIT / SET_SHREDS;
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final byte[] MISSING = {};

  /// A part of the block that one request fetches.
  ///
  /// @param index the index of the requested data shred or, for the root of an FEC set, of the
  ///   set's first data shred
  record Part(BlockRef block, RepairRequest.Kind kind, int index) {}

  private final BlockRef block;
  private final BlockIdProof proofs = new BlockIdProof();
  private final MerkleHasher hasher = new MerkleHasher();
  private final ShredView view = new ShredView();
  private final byte[] root = new byte[Hash.LENGTH];

  /// The Merkle root of each FEC set and, below, each data shred. An element is an empty array
  /// until it is received. Both arrays are empty until the number of FEC sets is known.
  private byte[][] roots = {};

  private byte[][] shreds = {};

  /// The time of the last request for each data shred. Requests for an FEC set's root use the
  /// element of the set's first shred, and requests for the parent use element 0.
  private long[] requestedNs = new long[1];

  private int missingShreds;

  BlockFetch(BlockRef block, long nowNs) {
    this.block = block;
    requestedNs[0] = nowNs - RETRY_NS;
  }

  /// Returns the next part to request, and records it as requested. Returns empty if all missing
  /// parts have been requested recently.
  Optional<Part> next(long nowNs) {
    for (int i = 0; i < requestedNs.length; i++) {
      if (nowNs - requestedNs[i] >= RETRY_NS) {
        Optional<Part> part = part(i);
        if (part.isPresent()) {
          requestedNs[i] = nowNs;
          return part;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Part> part(int index) {
    if (roots.length == 0) {
      return Optional.of(new Part(block, RepairRequest.Kind.PARENT, 0));
    }
    if (roots[index / SET_SHREDS].length == 0) {
      return index % SET_SHREDS == 0
          ? Optional.of(new Part(block, RepairRequest.Kind.SET_ROOT, index))
          : Optional.empty();
    }
    return shreds[index].length == 0
        ? Optional.of(new Part(block, RepairRequest.Kind.SHRED_OF_BLOCK, index))
        : Optional.empty();
  }

  /// Verifies and stores the response to a request for `part`.
  ///
  /// @param response the response packet without its trailing nonce
  /// @return whether the response matches the request and has a valid proof
  boolean accept(Part part, byte[] response, long nowNs) {
    ByteBuffer in = ByteBuffer.wrap(response).order(ByteOrder.LITTLE_ENDIAN);
    try {
      return switch (part.kind()) {
        case PARENT -> acceptParent(in, nowNs);
        case SET_ROOT -> acceptRoot(part.index(), in, nowNs);
        case SHRED_OF_BLOCK -> acceptShred(part.index(), response);
        case SHRED, HIGHEST, ORPHAN -> false;
      };
    } catch (BufferUnderflowException e) {
      return false; // the response is truncated
    }
  }

  /// Handles the response with the block's parent and FEC set count, whose type tag is 0.
  private boolean acceptParent(ByteBuffer in, long nowNs) {
    int tag = in.getInt();
    int sets = in.getInt();
    long parentSlot = in.getLong();
    Hash parent = Hash.of(bytes(in, Hash.LENGTH));
    byte[] proof = proof(in);
    boolean isValid =
        tag == 0
            && roots.length == 0
            && sets > 0
            && sets <= MAX_SETS
            && proofs.isParent(block.id(), parentSlot, parent, sets, proof);
    if (isValid) {
      missingShreds = sets * SET_SHREDS;
      roots = new byte[sets][];
      shreds = new byte[missingShreds][];
      requestedNs = new long[missingShreds];
      Arrays.fill(roots, MISSING);
      Arrays.fill(shreds, MISSING);
      Arrays.fill(requestedNs, nowNs - RETRY_NS);
    }
    return isValid;
  }

  /// Handles the response with the first 20 bytes of an FEC set's root, whose type tag is 1.
  private boolean acceptRoot(int index, ByteBuffer in, long nowNs) {
    int tag = in.getInt();
    byte[] rootPrefix = bytes(in, PROOF_ENTRY_BYTES);
    int set = index / SET_SHREDS;
    boolean isValid =
        tag == 1 && proofs.isSet(block.id(), set, roots.length, rootPrefix, proof(in));
    if (isValid && roots[set].length == 0) {
      roots[set] = rootPrefix;
      Arrays.fill(requestedNs, index, index + SET_SHREDS, nowNs - RETRY_NS);
    }
    return isValid;
  }

  private boolean acceptShred(int index, byte[] response) {
    if (view.parse(response, 0, response.length) != ShredRefusal.NONE
        || !view.isData()
        || view.isLegacy()
        || view.slot() != block.slot()
        || view.index() != index) {
      return false;
    }
    hasher.root(view, root, 0);
    byte[] expectedRoot = roots[index / SET_SHREDS];
    boolean isValid =
        Arrays.equals(root, 0, expectedRoot.length, expectedRoot, 0, expectedRoot.length);
    if (isValid && shreds[index].length == 0) {
      shreds[index] = Arrays.copyOf(response, view.length());
      missingShreds--;
    }
    return isValid;
  }

  private static byte[] proof(ByteBuffer in) {
    long length = in.getLong();
    return length == in.remaining() ? bytes(in, in.remaining()) : MISSING;
  }

  private static byte[] bytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /// Returns all data shreds of the block, or empty while some are missing.
  Optional<List<byte[]>> completeShreds() {
    return roots.length > 0 && missingShreds == 0 ? Optional.of(List.of(shreds)) : Optional.empty();
  }
}
