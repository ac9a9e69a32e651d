package org.vexor.bench.tvu;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Locale;
import org.vexor.bench.turbine.SyntheticSlots;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.ReceiveFramePool;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.tvu.WarmUp;
import org.vexor.turbine.verify.SlotLeaders;

/// Prints the thread CPU time, in microseconds, that a [TvuReceiver] spends on a shuffled FEC set:
/// filtering, verification, recovery and block decoding, without I/O. Uses only released API, so
/// that it also runs with the jars of an earlier release.
public final class SetCost {
  private static final int BLOCKS = 64;
  private static final int SET_SHREDS = 2 * ShredLayout.SET_SHREDS;

  /// Divides a set. A receiver takes longer polls for overload, and queues their shreds.
  private static final int POLL_SHREDS = 32;

  private static final int WARM_UP_PASSES = 8;
  private static final int PASSES = 4;

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final ShredPool pool = new ShredPool(Arena.global(), BLOCKS);
  private final MemorySegment frames =
      Arena.global().allocate((long) ShredPool.BLOCK_SHREDS * ShredLayout.MAX_SHRED_BYTES);
  private final int[] lengths = new int[ShredPool.BLOCK_SHREDS];
  private final FrameDatagram datagram = new FrameDatagram(frames, new ReceiveFramePool(1, 0));

  /// Exposes the handler of the port, so that datagrams need not pass through the engine.
  private static final class DirectEngine extends ForwardingEngine {
    private DatagramHandler handler = (_, _) -> {};

    private DirectEngine() {
      super(new MemoryNetwork(1, System::nanoTime).engine(EngineOptions.ETHERNET.withFrames(2, 1)));
    }

    @Override
    public PacketPort open(PortOptions options, DatagramHandler portHandler) {
      handler = portHandler;
      return super.open(options, portHandler);
    }
  }

  private SetCost() {}

  /// Takes no arguments.
  public static void main(String[] arguments) {
    long _ = WarmUp.run(ThreadingMode.SHARED, () -> false);
    var bench = new SetCost();
    long[] blockNs = new long[PASSES * BLOCKS];
    for (int pass = 0; pass < WARM_UP_PASSES + PASSES; pass++) {
      bench.pass(blockNs, pass % PASSES * BLOCKS);
    }
    Arrays.sort(blockNs);
    double sets = (double) ShredPool.BLOCK_SHREDS / SET_SHREDS;
    System.out.printf(Locale.ROOT, "%.1f%n", blockNs[blockNs.length / 2] / sets / 1000);
  }

  private void pass(long[] blockNs, int first) {
    var engine = new DirectEngine();
    TvuReceiver receiver = receiver(engine);
    for (int block = 0; block < BLOCKS; block++) {
      for (int i = 0; i < lengths.length; i++) {
        lengths[i] = pool.copy(block * lengths.length + i, frames, offset(i));
      }
      long startNs = threads.getCurrentThreadCpuTime();
      feed(receiver, engine.handler);
      blockNs[first + block] = threads.getCurrentThreadCpuTime() - startNs;
    }
    if (receiver.finishedBlocks() != BLOCKS || !receiver.counters().drops().isEmpty()) {
      throw new IllegalStateException(
          "only %d of %d blocks were completed; drops: %s"
              .formatted(receiver.finishedBlocks(), BLOCKS, receiver.counters().drops()));
    }
    receiver.onClose();
  }

  private void feed(TvuReceiver receiver, DatagramHandler handler) {
    for (int i = 0; i < lengths.length; i++) {
      datagram.payload(0, offset(i), lengths[i], 0);
      handler.onDatagram(receiver.port(), datagram);
      if (i % POLL_SHREDS == POLL_SHREDS - 1) {
        int _ = receiver.doWork();
      }
    }
  }

  private static long offset(int shred) {
    return (long) shred * ShredLayout.MAX_SHRED_BYTES;
  }

  private static TvuReceiver receiver(DirectEngine engine) {
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            engine,
            PortOptions.bind(Endpoint.parse("192.0.2.1:9004")),
            SyntheticSlots.SHRED_VERSION,
            SlotLeaders.always(SyntheticSlots.leader().publicKey()),
            new Ed25519Verifier(),
            AssemblerOptions.live(BlockChecks.NONE),
            System::nanoTime,
            new BlockListener() {
              @Override
              public void finished(BlockSummary block) {}

              @Override
              public void abandoned(BlockSummary partial, AbandonReason reason) {}
            },
            ShredSink.NONE));
  }
}
