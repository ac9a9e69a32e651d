package org.vexor.bench.stream;

import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.vexor.bench.mainnet.Availability;
import org.vexor.turbine.shred.ShredView;

/// Consecutive blocks, and their packets in the order of arrival.
///
/// @param shreds the data and coding shreds of one FEC set after another
record Period(
    Arrival arrival, List<byte[]> shreds, List<Arrival.Packet> packets, int transactions) {
  /// Shorter pauses are those within a burst, which a sleeping thread cannot keep.
  private static final long MIN_SLEEP_NS = 50_000;

  /// Takes the next blocks, which last at least this long at mainnet's rate.
  static Period next(MixedBlocks blocks, Arrival arrival, double seconds, SplittableRandom random) {
    int firstShred = blocks.shreds.size();
    int firstTransaction = blocks.feePayers.size();
    long _ = blocks.extend((int) (seconds * 1e9 / Arrival.SET_NS * MixedBlocks.SET_SHREDS));
    List<byte[]> shreds = List.copyOf(blocks.shreds.subList(firstShred, blocks.shreds.size()));
    return new Period(
        arrival,
        shreds,
        arrival.schedule(shreds, random),
        blocks.feePayers.size() - firstTransaction);
  }

  /// Sends the packets, and returns when each was sent.
  ///
  /// @param speed divides the pauses between bursts
  long[] send(DatagramChannel channel, int speed) throws IOException {
    long[] sentNs = new long[packets.size()];
    long dueNs = System.nanoTime();
    for (int i = 0; i < sentNs.length; i++) {
      long pauseNs = i == 0 ? 0 : packets.get(i).dueNs() - packets.get(i - 1).dueNs();
      if (pauseNs >= MIN_SLEEP_NS) {
        LockSupport.parkNanos(pauseNs / speed);
        dueNs = System.nanoTime(); // a late wake-up must not compress the next burst
      } else {
        dueNs += pauseNs;
        while (System.nanoTime() - dueNs < 0) {
          Thread.onSpinWait();
        }
      }
      sentNs[i] = System.nanoTime();
      int _ = channel.write(ByteBuffer.wrap(packets.get(i).shred()));
    }
    return sentNs;
  }

  /// Returns by slot when each transaction became available, given the result of [#send].
  Map<Long, long[]> availableNs(long[] sentNs) {
    IdentityHashMap<byte[], Long> sentNsByShred = new IdentityHashMap<>();
    for (int i = 0; i < sentNs.length; i++) {
      sentNsByShred.putIfAbsent(packets.get(i).shred(), sentNs[i]);
    }
    Map<Long, long[]> bySlot = new HashMap<>();
    shreds.stream()
        .collect(Collectors.groupingBy(Period::slot))
        .forEach(
            (slot, block) ->
                bySlot.put(
                    slot,
                    Availability.ofTransactions(
                        block.stream()
                            .mapToLong(each -> sentNsByShred.getOrDefault(each, Availability.NEVER))
                            .toArray(),
                        index -> block.get(index + index / SET_SHREDS * SET_SHREDS),
                        MixedBlocks.TRANSACTIONS)));
    return bySlot;
  }

  private static long slot(byte[] shred) {
    var view = new ShredView();
    var _ = view.parse(shred, 0, shred.length);
    return view.slot();
  }
}
