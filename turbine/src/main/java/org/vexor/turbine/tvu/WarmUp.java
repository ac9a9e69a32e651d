package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.vector.Sha256Lanes;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.verify.SlotLeaders;

/// Warms up the JIT compiler by running synthetic shreds through temporary receivers on a simulated
/// network. A receiver that verifies its first shreds in the interpreter loses most of a burst.
///
/// It does no network I/O and shares nothing with a running receiver. Run it on its own thread.
public final class WarmUp {
  /// HotSpot's optimizing compiler compiles a method after 5,000 calls, or more while it is busy.
  private static final int CALLS = 6_000;

  private static final int BRIEF_BLOCKS = 4;
  private static final int BLOCKS = 16;
  private static final int BATCHES = 8;

  /// The packet engines have few buffers, because every round opens two, and zeroing larger ones
  /// would take longer than processing the shreds.
  private static final EngineOptions ENGINE_OPTIONS = EngineOptions.ETHERNET.withFrames(384, 128);

  /// Every fifth shred is dropped, to exercise recovery.
  private static final int DROP_EVERY = 5;

  /// Enough for a flood to exhaust the signature budget and to fill the [DeferredShreds].
  private static final int FORGED_PER_SHRED = 16;

  private static final Endpoint FLOODER_ADDRESS = Endpoint.parse("192.0.2.3:1");
  private static final Endpoint SENDER_ADDRESS = Endpoint.parse("192.0.2.1:1");
  private static final Endpoint RECEIVER_ADDRESS = Endpoint.parse("192.0.2.2:1");

  private final Ed25519Verifier signatures = new Ed25519Verifier();
  private final List<MemorySegment> shreds;
  private final MemorySegment forged = MemorySegment.ofArray(new byte[ShredLayout.MAX_SHRED_BYTES]);
  private final SplittableRandom random = new SplittableRandom(1);

  private WarmUp(int blocks, int batches) {
    shreds = WarmUpBlocks.shreds(blocks, batches, random);
  }

  /// Runs the whole warm-up, which takes a few seconds. It enables hashing in vector lanes where
  /// that is faster, and also compiles the code that runs once for each FEC set.
  ///
  /// @param threading the mode of the real receiver
  /// @param stop polled between rounds; the warm-up ends early if it returns true
  /// @return the number of blocks completed
  public static long run(ThreadingMode threading, BooleanSupplier stop) {
    Sha256Lanes.calibrate(stop);
    return stop.getAsBoolean()
        ? 0
        : new WarmUp(BLOCKS, BATCHES).run(CALLS * 2 * ShredLayout.SET_SHREDS, threading, stop);
  }

  /// Like [#run], but compiles only the code that runs for each shred, in about a second.
  public static long runBriefly(ThreadingMode threading, BooleanSupplier stop) {
    return new WarmUp(BRIEF_BLOCKS, 1).run(2 * CALLS, threading, stop);
  }

  private long run(int totalShreds, ThreadingMode threading, BooleanSupplier stop) {
    long blocks = 0;
    for (int round = 0; round * shreds.size() < totalShreds && !stop.getAsBoolean(); round++) {
      blocks += round(threading, round == 2 || round == 10, round % 8 == 1);
    }
    return blocks;
  }

  /// Runs one receiver.
  ///
  /// @param isFlood whether forged shreds arrive too. Otherwise the first real flood would discard
  ///   the compiled code, and shreds would be lost during the half second of its recompilation
  /// @param isSparse whether the receiver is idle after each shred, and so prepares recoveries
  private long round(ThreadingMode threading, boolean isFlood, boolean isSparse) {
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
        if (isSparse || i % (isFlood ? 5 : 64) == 0 || random.nextInt(32) == 0) {
          int _ = sender.doWork();
          while (receiver.doWork() > 0 && isSparse) {}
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
            WarmUpBlocks.SHRED_VERSION,
            SlotLeaders.always(WarmUpBlocks.LEADER.publicKey()),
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
