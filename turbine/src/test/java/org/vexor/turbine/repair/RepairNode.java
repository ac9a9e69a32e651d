package org.vexor.turbine.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.EntryChain;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;

/// A repair server with its own ledger on a simulated network, for tests. It also has static
/// helpers that generate keys and blocks.
final class RepairNode {
  /// The Unix time in milliseconds at which the simulated clock is zero.
  static final long START_MS = 1_800_000_000_000L;

  final RepairServer server;
  final Map<Pubkey, Long> stakes = new HashMap<>();
  private final ShredStore store;
  private final Keypair identity;

  RepairNode(MemoryNetwork network, int number, Path directory, LongSupplier clockNs)
      throws IOException {
    identity = key(number);
    store = ShredStore.open(directory, StoreOptions.ofBytes(1 << 30));
    server =
        new RepairServer(
            new RepairServer.Wiring(
                network.engine(EngineOptions.DEFAULT),
                PortOptions.bind(Endpoint.parse("10.0.1." + number + ":8008")),
                new Ed25519Signer(identity),
                new Ed25519Verifier(),
                store.content(),
                () -> stakes,
                clockNs,
                () -> START_MS + clockNs.getAsLong() / 1_000_000));
  }

  static Keypair key(int number) {
    byte[] seed = new byte[32];
    seed[0] = (byte) number;
    return Keypair.fromSeed(seed);
  }

  /// Returns a chain of blocks without transactions, as the data and coding shreds of each slot.
  static Map<Long, List<byte[]>> blocks(Keypair leader, long first, int slots) {
    BlockShredder shredder = new BlockShredder(new Ed25519Signer(leader)::sign, 7);
    EntryChain chain = new EntryChain(Hash.ZERO);
    Map<Long, List<byte[]>> blocks = new TreeMap<>();
    Hash parent = Hash.ZERO;
    for (long slot = first; slot < first + slots; slot++) {
      List<byte[]> shreds = new ArrayList<>();
      shredder.begin(
          slot,
          new Header(slot - 1, parent),
          shredder.lastRoot(),
          (bytes, offset, length) ->
              shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
      parent =
          shredder.end(
              new Footer(Hash.ZERO, slot, "vexor"),
              chain.tick(1),
              (bytes, offset, length) ->
                  shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
      blocks.put(slot, shreds);
    }
    return blocks;
  }

  void store(List<byte[]> shreds) throws IOException {
    for (byte[] shred : shreds) {
      store.append(1, shred, 0, shred.length);
    }
    store.commit();
  }

  RepairPeer asPeer(long stake) {
    return new RepairPeer(identity.publicKey(), server.port().localEndpoint(), stake);
  }

  void close() throws IOException {
    server.onClose();
    store.close();
  }
}
