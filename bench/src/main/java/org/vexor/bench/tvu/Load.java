package org.vexor.bench.tvu;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.turbine.shred.ShredLayout;

/// Sends valid shreds at an even rate, with junk in between, over the veth pair of `bench/tvu`.
final class Load implements AutoCloseable {
  static final Endpoint TVU = Endpoint.parse("10.87.0.1:9004");

  private static final Endpoint SENDER = Endpoint.parse("10.87.0.2:0");
  private static final Endpoint FIRST_FLOODER = Endpoint.parse("10.88.0.1:0");
  private static final int BATCH = 64;
  private static final int FLOWS = 8;
  private static final long TIMEOUT_NS = 10_000_000_000L;

  /// How junk differs from a valid shred. A payload is damaged under its genuine signature.
  enum Damage {
    SIGNATURE,
    PAYLOAD,
    HEADER,
    VERSION,
    SIZE
  }

  record Flood(int rate, int addresses, Damage damage) {}

  private final PacketEngine engine;
  private final List<PacketPort> valid = new ArrayList<>();
  private final PacketPort junk;
  private final ShredPool pool;
  private final SplittableRandom random = new SplittableRandom(1);

  Load(ShredPool pool) {
    this.pool = pool;
    engine = PacketEngines.open(Selection.automatic(SENDER).withEngine(EngineOptions.ETHERNET));
    for (int flow = 0; flow < FLOWS; flow++) {
      valid.add(engine.open(PortOptions.bind(SENDER), (_, _) -> {}));
    }
    junk = engine.open(PortOptions.bind(SENDER.anyLocal()), (_, _) -> {});
  }

  /// Sends the pool's shreds from `first` to before `end`, and returns the number of junk packets.
  long send(int first, int end, int rate, Flood flood) {
    long startNs = System.nanoTime();
    long flooded = 0;
    for (int next = first; next < end; ) {
      double seconds = (System.nanoTime() - startNs) / 1e9;
      PacketPort port = valid.get(random.nextInt(FLOWS));
      int batch = 0;
      for (; batch < BATCH && next < end && next - first < seconds * rate; batch++) {
        port.commit(
            pool.copy(next++, port.sendSegment(), reserve(port)),
            TVU.high(),
            TVU.low(),
            TVU.port());
      }
      for (; batch < BATCH && flooded < seconds * flood.rate(); batch++, flooded++) {
        damage(Math.min(end - 1, next + random.nextInt(ShredPool.BLOCK_SHREDS)), flood);
      }
      int _ = engine.doWork();
      if (batch < BATCH) {
        LockSupport.parkNanos(200_000);
      }
    }
    while (engine.doWork() > 0) {
      Thread.onSpinWait();
    }
    return flooded;
  }

  private void damage(int index, Flood flood) {
    long at = reserve(junk);
    MemorySegment out = junk.sendSegment();
    int length = pool.copy(index, out, at);
    switch (flood.damage()) {
      case SIGNATURE -> out.set(ValueLayout.JAVA_LONG_UNALIGNED, at, random.nextLong());
      case PAYLOAD -> out.set(ValueLayout.JAVA_LONG_UNALIGNED, at + 500, random.nextLong());
      case HEADER -> out.set(JAVA_BYTE, at + ShredLayout.FEC_SET_INDEX_OFFSET, (byte) 1);
      case VERSION -> out.set(JAVA_BYTE, at + ShredLayout.VERSION_OFFSET, (byte) 0);
      case SIZE -> length = 22;
    }
    junk.commit(
        length,
        TVU.high(),
        TVU.low(),
        TVU.port(),
        0,
        FIRST_FLOODER.low() + random.nextInt(flood.addresses()));
  }

  private long reserve(PacketPort port) {
    long at = port.reserve(ShredLayout.MAX_SHRED_BYTES);
    long startNs = at < 0 ? System.nanoTime() : 0;
    while (at < 0) {
      if (System.nanoTime() - startNs > TIMEOUT_NS) {
        throw new IllegalStateException("the sender is stuck: " + engine.report().toText());
      }
      int _ = engine.doWork();
      at = port.reserve(ShredLayout.MAX_SHRED_BYTES);
    }
    return at;
  }

  @Override
  public void close() {
    engine.close();
  }
}
