package org.vexor.masque.ip.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.masque.ip.port.OffloadBuffer.PACKET;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.ip.packet.IpHeader;
import org.vexor.masque.ip.packet.IpPackets;

/// Tests [Segmenter] and [Coalescer] against packets that are built independently of them.
final class OffloadsTest {
  private static final int TCP_BYTES = 32;
  private static final OffloadBuffer READ = new OffloadBuffer(TunPort.MAX_PACKET_BYTES);

  private static ByteBuf packet(boolean ipv4, int protocol, byte[] payload) {
    return ipv4
        ? IpPackets.ipv4("192.0.2.1", "192.0.2.2", 64, protocol, payload)
        : IpPackets.ipv6("2001:db8::1", "2001:db8::2", 64, protocol, payload);
  }

  private static int sum(ByteBuf bytes, int from, int to, int initial) {
    int sum = initial;
    for (int i = from; i < to; i++) {
      sum += bytes.getUnsignedByte(i) << ((i - from) % 2 == 0 ? 8 : 0);
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return sum;
  }

  private static int pseudoHeaderSum(ByteBuf packet, boolean ipv4, int protocol) {
    int ipBytes = ipv4 ? 20 : 40;
    return sum(packet, ipv4 ? 12 : 8, ipBytes, protocol + packet.writerIndex() - ipBytes);
  }

  private static ByteBuf withChecksums(ByteBuf packet, boolean ipv4) {
    int tcp = ipv4 ? 20 : 40;
    if (ipv4) {
      packet.setShort(10, 0).setShort(10, ~sum(packet, 0, 20, 0));
    }
    packet.setShort(tcp + 16, 0);
    return packet.setShort(
        tcp + 16, ~sum(packet, tcp, packet.writerIndex(), pseudoHeaderSum(packet, ipv4, 6)));
  }

  /// The segments of `data`, of which the last has `lastFlags`. The sequence number wraps.
  private static List<ByteBuf> segments(boolean ipv4, byte[] data, int size, int lastFlags) {
    List<ByteBuf> segments = new ArrayList<>();
    for (int at = 0; at < data.length; at += size) {
      ByteBuf tcp = Unpooled.buffer().writeInt(0x1f90_c000).writeInt(at - 3_000).writeInt(77);
      tcp.writeByte((TCP_BYTES / 4) << 4).writeByte(at + size < data.length ? 0x10 : lastFlags);
      tcp.writeShort(500).writeInt(0).writeInt(0x0101_080a).writeLong(123_456_789);
      tcp.writeBytes(data, at, Math.min(size, data.length - at));
      ByteBuf packet = packet(ipv4, 6, ByteBufUtil.getBytes(tcp));
      if (ipv4) {
        packet.setShort(4, 0x1234 + at / size);
      }
      segments.add(withChecksums(packet, ipv4));
    }
    return segments;
  }

  private static byte[] data(long seed, int length) {
    var data = new byte[length];
    new Random(seed).nextBytes(data);
    return data;
  }

  private static List<ByteBuf> split(byte[] read) {
    List<ByteBuf> packets = new ArrayList<>();
    READ.bytes.setBytes(0, read);
    int count = new Segmenter(READ).split(read.length, each -> packets.add(each.copy()));
    assertEquals(packets.size(), count);
    return packets;
  }

  private static List<byte[]> join(List<ByteBuf> packets) {
    List<byte[]> writes = new ArrayList<>();
    var coalescer = new Coalescer((buffer, _) -> writes.add(ByteBufUtil.getBytes(buffer.bytes)));
    packets.forEach(coalescer::add);
    coalescer.flush();
    return writes;
  }

  @Property(tries = 100)
  void splitsALargePacketIntoItsSegments(
      @ForAll boolean ipv4,
      @ForAll @IntRange(min = 1, max = 65_000) int length,
      @ForAll @IntRange(min = 48, max = 1_448) int size) {
    byte[] data = data(length, length);
    ByteBuf read = Unpooled.buffer().writeByte(1).writeByte(ipv4 ? 1 : 4).writeShortLE(0);
    read.writeShortLE(size).writeShortLE(ipv4 ? 20 : 40).writeShortLE(16);
    read.writeBytes(segments(ipv4, data, length, 0x19).getFirst());
    assertEquals(segments(ipv4, data, size, 0x19), split(ByteBufUtil.getBytes(read)));
  }

  @Property(tries = 100)
  void completesAChecksum(@ForAll boolean ipv4, @ForAll @IntRange(min = 8, max = 99) int length) {
    int udp = ipv4 ? 20 : 40;
    ByteBuf packet = packet(ipv4, 17, data(length, length));
    int pseudoHeaderSum = pseudoHeaderSum(packet, ipv4, 17);
    ByteBuf read = Unpooled.buffer().writeByte(1).writeZero(5).writeShortLE(udp).writeShortLE(6);
    read.writeBytes(packet.setShort(udp + 6, pseudoHeaderSum));
    ByteBuf complete = split(ByteBufUtil.getBytes(read)).getFirst();
    assertEquals(0xffff, sum(complete, udp, udp + length, pseudoHeaderSum));
  }

  @Property(tries = 100)
  void joinsConsecutiveSegmentsIntoOneWrite(
      @ForAll boolean ipv4,
      @ForAll @IntRange(min = 1, max = 65_000) int length,
      @ForAll @IntRange(min = 48, max = 1_448) int size) {
    List<ByteBuf> segments = segments(ipv4, data(length, length), size, 0x18);
    List<byte[]> writes = join(segments);
    assertEquals(1, writes.size());
    assertEquals(segments, split(writes.getFirst()));
  }

  /// Splitting repairs checksums and copies the first segment's headers, so it would reveal a
  /// damaged or different packet that was joined.
  @Property(tries = 200)
  void joiningChangesNoPacketUnderLossReorderingAndDamage(@ForAll boolean ipv4, @ForAll long seed) {
    var random = new Random(seed);
    List<ByteBuf> packets = segments(ipv4, data(seed, 150_000), 1_300, 0x11);
    for (int i = random.nextInt(12); i > 0; i--) {
      int index = random.nextInt(packets.size() - 1);
      ByteBuf packet = packets.get(index);
      // Not the IPv4 identification, which means nothing with Don't Fragment (RFC 6864).
      int offset = random.nextBoolean() ? 1 : 6 + random.nextInt(70);
      switch (random.nextInt(5)) {
        case 0 -> packets.remove(index);
        case 1 -> Collections.swap(packets, index, index + 1);
        case 2 -> packets.add(index, packet.copy());
        case 3 -> packet.setByte(offset, packet.getByte(offset) ^ (1 << random.nextInt(8)));
        default ->
            withChecksums(
                packet.setByte(offset, packet.getByte(offset) ^ (1 << random.nextInt(8))), ipv4);
      }
    }
    packets.removeIf(packet -> !new IpHeader().read(packet));
    assertEquals(packets, join(packets).stream().flatMap(write -> split(write).stream()).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20, 1_000})
  void writesAnotherPacketAtOnceAndUnchanged(int length) {
    ByteBuf packet = packet(true, 17, new byte[length]);
    List<byte[]> writes = new ArrayList<>();
    new Coalescer((buffer, _) -> writes.add(ByteBufUtil.getBytes(buffer.bytes))).add(packet);
    assertArrayEquals(new byte[PACKET], Arrays.copyOf(writes.getFirst(), PACKET));
    assertEquals(List.of(packet), split(writes.getFirst()));
  }
}
