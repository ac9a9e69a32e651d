package org.vexor.turbine.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;

/// An empty block with shred version 7: its chain entry and its data shreds.
public record TestBlock(ChainEntry.Block entry, List<byte[]> shreds) {
  private static final Ed25519Signer LEADER = new Ed25519Signer(Keypair.fromSeed(new byte[32]));

  /// Blocks with different variants share their first FEC set.
  public static TestBlock of(long slot, long parent, int variant) {
    List<byte[]> shreds = new ArrayList<>();
    ShredSink sink =
        (bytes, offset, length) -> {
          if (length == ShredLayout.DATA_SHRED_BYTES) {
            shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
          }
        };
    var shredder = new BlockShredder(LEADER::sign, 7);
    shredder.begin(slot, new BlockComponent.Header(parent, Hash.ZERO), new byte[32], sink::accept);
    Hash id =
        shredder.end(
            new BlockComponent.Footer(Hash.ZERO, variant, "test"),
            new EntryChain(Hash.ZERO).tick(1),
            sink::accept);
    return new TestBlock(new ChainEntry.Block(new BlockRef(slot, id), parent), shreds);
  }

  /// Passes the shreds to a recorder, and lets it write them.
  public void store(StoreRecorder recorder) {
    shreds.forEach(shred -> recorder.accept(shred, 0, shred.length));
    recorder.doWork();
  }

  /// Passes the shreds and the chain entry to a recorder, and lets it write them.
  public void storeFinalized(StoreRecorder recorder) {
    store(recorder);
    recorder.finalized(entry);
    recorder.doWork();
  }
}
