package org.vexor.bench.stream;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.SplittableRandom;
import org.vexor.bench.turbine.SyntheticSlots;

/// Sends the same shreds to two local programs, to compare their streams: `RATE SECONDS PORT PORT`.
/// Prints `sending` once the shreds are signed.
public final class SameShreds {
  private static final int BATCHES = 16;

  private SameShreds() {}

  public static void main(String[] arguments) throws IOException {
    int perSecond = Integer.parseInt(arguments[0]);
    int count = perSecond * Integer.parseInt(arguments[1]);
    int slots = Math.max(1, count / SyntheticSlots.generate(1, BATCHES).size());
    List<byte[]> shreds = SyntheticSlots.generate(slots, BATCHES);
    try (var one = to(arguments[2]);
        var other = to(arguments[3])) {
      System.out.println("sending");
      var random = new SplittableRandom(1);
      var rate = new EvenRate(perSecond);
      for (int i = 0; i < shreds.size(); i++) {
        rate.await(i);
        ByteBuffer shred = ByteBuffer.wrap(shreds.get(i));
        // Alternating would always give the last data shred of an FEC set to the same program
        // first.
        boolean isOneFirst = random.nextBoolean();
        int _ = (isOneFirst ? one : other).write(shred.duplicate());
        int _ = (isOneFirst ? other : one).write(shred);
      }
    }
  }

  private static DatagramChannel to(String port) throws IOException {
    return DatagramChannel.open()
        .connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port)));
  }
}
