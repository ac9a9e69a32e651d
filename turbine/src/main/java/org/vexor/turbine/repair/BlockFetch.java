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

/// Fetches one block by its id: first its parent and FEC set count, then each set's root, then the
/// set's shreds. Every response must have a Merkle proof that leads to the id. Not thread-safe.
final class BlockFetch {
  private static final int MAX_SETS = ShredFilter.DEFAULT_INDEX_LIMIT / SET_SHREDS;
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final byte[] MISSING = {};

  /// One request.
  ///
  /// @param index of a data shred; for a set's root, that of its first shred
  record Part(BlockRef block, RepairRequest.Kind kind, int index) {}

  private final BlockRef block;
  private final BlockIdProof proofs = new BlockIdProof();
  private final MerkleHasher hasher = new MerkleHasher();
  private final ShredView view = new ShredView();
  private final byte[] root = new byte[Hash.LENGTH];

  /// An empty array marks a missing element.
  private byte[][] roots = {};

  private byte[][] shreds = {};

  /// The time of the last request, by shred index. A set's first index also stands for its root,
  /// and index 0 initially for the parent.
  private long[] requestedNs = new long[1];

  private int missingShreds;

  BlockFetch(BlockRef block, long nowNs) {
    this.block = block;
    requestedNs[0] = nowNs - RETRY_NS;
  }

  /// The next request; empty while all missing parts await a response.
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

  /// Verifies and stores a response, without its nonce.
  ///
  /// @return whether it matches the request and has a valid proof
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
      return false; // truncated
    }
  }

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

  private boolean acceptRoot(int index, ByteBuffer in, long nowNs) {
    int tag = in.getInt();
    byte[] start = bytes(in, PROOF_ENTRY_BYTES);
    int set = index / SET_SHREDS;
    boolean isValid = tag == 1 && proofs.isSet(block.id(), set, roots.length, start, proof(in));
    if (isValid && roots[set].length == 0) {
      roots[set] = start;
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
    byte[] wanted = roots[index / SET_SHREDS];
    boolean isValid = Arrays.equals(root, 0, wanted.length, wanted, 0, wanted.length);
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

  /// All data shreds of the block; empty while some are missing.
  Optional<List<byte[]>> completeShreds() {
    return roots.length > 0 && missingShreds == 0 ? Optional.of(List.of(shreds)) : Optional.empty();
  }
}
