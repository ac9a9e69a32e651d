package org.vexor.bench.mainnet;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.vexor.solana.Hash;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// A generated block, memory-mapped from its cache file. Thread-safe.
///
/// @param id zero for an aborted block
/// @param shreds FEC set after FEC set, each with 32 data shreds and then 32 coding shreds
record Block(
    long slot,
    long parentSlot,
    Hash id,
    Hash parentId,
    Hash lastEntry,
    int transactions,
    ByteBuffer shreds) {
  static final int SET_DATA_SHREDS = 32;
  static final int SET_SHREDS = 64;
  private static final int DATA_BYTES = 1203;
  private static final int CODING_BYTES = 1228;
  private static final int SET_BYTES = SET_DATA_SHREDS * (DATA_BYTES + CODING_BYTES);
  private static final int HEADER_BYTES = 2 * Long.BYTES + 3 * Hash.LENGTH + Integer.BYTES;

  static Block read(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      if (channel.size() % SET_BYTES != HEADER_BYTES) {
        throw new IOException(file + " is truncated; delete it");
      }
      ByteBuffer in = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      return new Block(
          in.getLong(), in.getLong(), hash(in), hash(in), hash(in), in.getInt(), in.slice());
    }
  }

  static Hash hash(ByteBuffer in) {
    byte[] bytes = new byte[Hash.LENGTH];
    in.get(bytes);
    return Hash.of(bytes);
  }

  void write(Path file) throws IOException {
    byte[] bytes = new byte[HEADER_BYTES + shreds.limit()];
    ByteBuffer.wrap(bytes)
        .putLong(slot)
        .putLong(parentSlot)
        .put(id.bytes())
        .put(parentId.bytes())
        .put(lastEntry.bytes())
        .putInt(transactions)
        .put(shreds.duplicate());
    Path partial = Path.of(file + "." + ProcessHandle.current().pid());
    Files.move(Files.write(partial, bytes), file, StandardCopyOption.ATOMIC_MOVE);
  }

  int sets() {
    return shreds.limit() / SET_BYTES;
  }

  int dataShreds() {
    return sets() * SET_DATA_SHREDS;
  }

  ByteBuffer shred(int set, int position) {
    return position < SET_DATA_SHREDS
        ? shreds.slice(set * SET_BYTES + position * DATA_BYTES, DATA_BYTES)
        : shreds.slice(
            (set + 1) * SET_BYTES - (SET_SHREDS - position) * CODING_BYTES, CODING_BYTES);
  }

  ByteBuffer dataShred(int index) {
    return shred(index / SET_DATA_SHREDS, index % SET_DATA_SHREDS);
  }

  byte[] merkleRoot(int set) {
    byte[] bytes = new byte[DATA_BYTES];
    shred(set, 0).get(bytes);
    var view = new ShredView();
    if (view.parse(bytes, 0, bytes.length) != ShredRefusal.NONE) {
      throw new IllegalStateException("cached block " + slot + " is corrupt; delete the cache");
    }
    byte[] root = new byte[Hash.LENGTH];
    new MerkleHasher().root(view, root, 0);
    return root;
  }
}
