package org.vexor.bench.turbine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.vexor.bench.packet.PeerEngine;
import org.vexor.bench.packet.PeerOptions;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortOptions;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.retransmit.Retransmitter;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.tree.TreeNode;
import org.vexor.turbine.tree.TurbineTree;
import org.vexor.turbine.verify.SlotLeaders;

/// Measures the retransmit rate of one thread. The node holds nearly all the stake among 2,000
/// nodes, so it has 200 children in each tree. They share the address of `--to` and differ in their
/// ports.
///
/// Takes the options of [org.vexor.bench.packet.PacketPeer], and prints a JSON line.
public final class RetransmitRate {
  private static final int NODES = 2_000;
  private static final int FIRST_PORT = 10_000;
  private static final int BATCH = 16;
  private static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(4);
  private static final long LAMPORTS = 1_000_000_000L;

  private static final VarHandle SLOT =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final Keypair SELF = SyntheticSlots.keypair(4);
  private static final int SLOTS = 40;

  private final List<byte[]> shreds = SyntheticSlots.generate(SLOTS, 16);
  private final RetransmitQueue queue = new RetransmitQueue();
  private final Retransmitter retransmitter;
  private int next;

  private RetransmitRate(PeerOptions options) {
    Pubkey leader = SyntheticSlots.leader().publicKey();
    retransmitter =
        new Retransmitter(
            new Retransmitter.Wiring(
                PeerEngine.open(options),
                PortOptions.bind(options.bind()),
                new Ed25519Signer(SELF),
                queue,
                SlotLeaders.always(leader),
                _ -> Optional.of(tree(options.to())),
                Long.MAX_VALUE,
                System::nanoTime,
                1));
  }

  /// Runs one measurement.
  public static void main(String[] arguments) {
    PeerOptions options = PeerOptions.parse(arguments);
    var run = new RetransmitRate(options);
    run.send(WARM_UP_NS);
    long packets = run.retransmitter.packets();
    long shreds = run.retransmitter.shreds();
    long unsent = run.retransmitter.unsent();
    long elapsedNs = run.send((long) (options.seconds() * 1e9));
    packets = run.retransmitter.packets() - packets;
    System.out.printf(
        Locale.ROOT,
        "{\"packets_per_second\":%.0f,\"ns_each\":%.0f,\"shreds\":%d,\"packets\":%d,\"unsent\":%d}%n",
        packets * 1e9 / elapsedNs,
        (double) elapsedNs / packets,
        run.retransmitter.shreds() - shreds,
        packets,
        run.retransmitter.unsent() - unsent);
    run.retransmitter.onClose();
  }

  private static TurbineTree tree(Endpoint to) {
    List<TreeNode> nodes = new ArrayList<>();
    nodes.add(new TreeNode(SELF.publicKey(), 100 * LAMPORTS * NODES * NODES, Optional.of(to)));
    for (int i = 1; i < NODES; i++) {
      byte[] key = ByteBuffer.allocate(Pubkey.LENGTH).putInt(i).array();
      nodes.add(
          new TreeNode(Pubkey.of(key), i * LAMPORTS, Optional.of(to.withPort(FIRST_PORT + i))));
    }
    return new TurbineTree(nodes, TurbineTree.FANOUT, false);
  }

  /// Sends the same shreds repeatedly, with new slot numbers so that they are not duplicates.
  private long send(long durationNs) {
    long startNs = System.nanoTime();
    long elapsedNs = 0;
    while (elapsedNs < durationNs) {
      for (int i = 0; i < BATCH; i++) {
        byte[] shred = shreds.get(next++ % shreds.size());
        long slot = (long) SLOT.get(shred, ShredLayout.SLOT_OFFSET);
        SLOT.set(shred, ShredLayout.SLOT_OFFSET, slot + SLOTS);
        queue.accept(shred, 0, shred.length);
      }
      int _ = retransmitter.doWork();
      elapsedNs = System.nanoTime() - startNs;
    }
    return elapsedNs;
  }
}
