package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.verify.SlotLeaders;

/// Warms up the JIT compiler by running synthetic shreds through temporary receivers on a simulated
/// network. A receiver that verifies its first shreds in the interpreter loses most of a burst.
///
/// It does no network I/O and shares nothing with a running receiver. Run it on its own thread.
@API(status = API.Status.INTERNAL)
public final class WarmUp {
  /// The rounds process about 10,000 valid shreds in total, which is enough for HotSpot's
  /// optimizing compiler to compile the hot path.
  private static final int ROUNDS = 16;

  private static final int SLOTS = 4;
  private static final int BATCH_BYTES = 80_000;
  private static final int SHRED_VERSION = 1;

  /// The packet engines have few buffers, because every round opens two, and zeroing larger ones
  /// would take longer than processing the shreds.
  private static final EngineOptions ENGINE_OPTIONS = EngineOptions.DEFAULT.withFrames(384, 128);

  /// Every fifth shred is dropped, to exercise recovery.
  private static final int DROP_EVERY = 5;

  /// Enough for a flood to exhaust the signature budget and to fill the [DeferredShreds].
  private static final int FORGED_PER_SHRED = 16;

  private static final Endpoint FLOODER_ADDRESS = Endpoint.parse("192.0.2.3:1");
  private static final Endpoint SENDER_ADDRESS = Endpoint.parse("192.0.2.1:1");
  private static final Endpoint RECEIVER_ADDRESS = Endpoint.parse("192.0.2.2:1");

  private final Keypair leader = Keypair.fromSeed(new byte[Keypair.SEED_LENGTH]);
  private final Ed25519Verifier signatures = new Ed25519Verifier();
  private final List<MemorySegment> shreds = new ArrayList<>();
  private final MemorySegment forged = MemorySegment.ofArray(new byte[ShredLayout.MAX_SHRED_BYTES]);
  private final SplittableRandom random = new SplittableRandom(1);

  private WarmUp() {
    var shredder = new Shredder(new Ed25519Signer(leader)::sign, SHRED_VERSION);
    byte[] batch = new byte[BATCH_BYTES];
    for (long slot = 1; slot <= SLOTS; slot++) {
      shredder.startSlot(slot, slot - 1, new byte[32]);
      shredder.shred(
          batch,
          0,
          batch.length,
          1,
          true,
          (bytes, offset, length) ->
              shreds.add(
                  MemorySegment.ofArray(Arrays.copyOfRange(bytes, offset, offset + length))));
    }
  }

  /// Runs the warm-up, which takes about a second.
  ///
  /// @param threading the mode of the real receiver
  /// @param stop polled between rounds; the warm-up ends early if it returns true
  /// @return the number of blocks completed
  public static long run(ThreadingMode threading, BooleanSupplier stop) {
    var warmUp = new WarmUp();
    long blocks = 0;
    for (int round = 0; round < ROUNDS && !stop.getAsBoolean(); round++) {
      blocks += warmUp.round(threading, round % 8 == 2);
    }
    return blocks;
  }

  /// Runs one receiver.
  ///
  /// @param isFlood whether forged shreds arrive too. Otherwise the first real flood would discard
  ///   the compiled code, and shreds would be lost during the half second of its recompilation
  private long round(ThreadingMode threading, boolean isFlood) {
    var network = new MemoryNetwork(1, System::nanoTime);
    TvuReceiver receiver = receiver(network, threading);
    try (PacketEngine sender = network.engine(ENGINE_OPTIONS)) {
      PacketPort senderPort = sender.open(PortOptions.bind(SENDER_ADDRESS), (_, _) -> {});
      PacketPort flooderPort = sender.open(PortOptions.bind(FLOODER_ADDRESS), (_, _) -> {});
      for (int i = 0; i < shreds.size(); i++) {
        if (i % DROP_EVERY != 0) {
          send(senderPort, shreds.get(i));
        }
        for (int copy = 0; isFlood && copy < FORGED_PER_SHRED; copy++) {
          send(flooderPort, forge(shreds.get(random.nextInt(shreds.size()))));
        }
        if (i % (isFlood ? 5 : 64) == 0) {
          int _ = sender.doWork();
          int _ = receiver.doWork();
        }
      }
      int _ = sender.doWork();
      while (receiver.doWork() > 0) {
        // Drains the queues between the stages.
      }
    } finally {
      receiver.onClose();
    }
    return receiver.finishedBlocks();
  }

  private static void send(PacketPort port, MemorySegment shred) {
    if (!port.send(shred, 0, (int) shred.byteSize(), RECEIVER_ADDRESS)) {
      throw new IllegalStateException("the warm-up send queue is full");
    }
  }

  /// Returns a copy of a shred with a wrong signature, which is valid until the next call.
  private MemorySegment forge(MemorySegment shred) {
    forged.copyFrom(shred).set(ValueLayout.JAVA_LONG_UNALIGNED, 0, random.nextLong());
    return forged.asSlice(0, shred.byteSize());
  }

  private TvuReceiver receiver(MemoryNetwork network, ThreadingMode threading) {
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            network.engine(ENGINE_OPTIONS),
            PortOptions.bind(RECEIVER_ADDRESS),
            SHRED_VERSION,
            SlotLeaders.always(leader.publicKey()),
            signatures,
            AssemblerOptions.live(BlockChecks.NONE),
            System::nanoTime,
            new BlockListener() {
              @Override
              public void finished(BlockSummary block) {}

              @Override
              public void abandoned(BlockSummary partial, AbandonReason reason) {}
            },
            ShredSink.NONE),
        threading);
  }
}
