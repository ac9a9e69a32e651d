package org.vexor.turbine.capture;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.turbine.capture.CaptureReaderTest.read;
import static org.vexor.turbine.capture.CaptureReaderTest.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UdpFramesTest {
  @ParameterizedTest
  @CsvSource({"0, 0", "0x2000, 4", "0xb000, 12"})
  void readsPlainGre(int flags, int optionalBytes) throws IOException {
    byte[] inner = ipv4(17, 0, udp(41));
    byte[] pcap = pcap(101, ipv4(47, 0, gre(flags, 0x0800, optionalBytes, inner)));
    assertArrayEquals(new byte[][] {new byte[41]}, read(pcap).datagrams().toArray());
    assertEquals(List.of(), warnings(pcap));
  }

  @Test
  void reportsSkippedFramesByReason() throws IOException {
    byte[] plain = ipv4(17, 0, udp(41));
    byte[] inGre = ipv4(47, 0, gre(0, 0x0800, 0, plain));
    byte[] pcap =
        pcap(
            101,
            plain,
            ipv4(6, 0, new byte[20]),
            ipv4(17, 0x2000, udp(41)),
            ipv4(17, 6, new byte[41]),
            ipv4(47, 0, gre(0, 0x88be, 0, plain)),
            ipv4(47, 0, gre(0, 0x0800, 0, inGre)),
            Arrays.copyOf(plain, plain.length - 1));
    assertEquals(
        List.of(
            "skipped 2 of 7 frames: GRE without a plain IP packet; capture on the tunnel's interface",
            "skipped 2 of 7 frames: IP fragments, which are not reassembled",
            "skipped 1 of 7 frames: malformed",
            "skipped 1 of 7 frames: not UDP"),
        warnings(pcap));
    assertEquals(6, read(pcap).capture().framesSkipped());
    assertEquals(
        List.of(
            "skipped 1 of 1 frames: link type 239 is not supported; capture on a network interface"),
        warnings(pcap(239, plain)));
  }

  @Property(tries = 300)
  void accountsForEveryGreFrame(@ForAll @Size(max = 80) byte[] payload, @ForAll boolean hasHeader) {
    byte[] frame = ipv4(47, 0, hasHeader ? gre(0, 0x0800, 0, payload) : payload);
    var read = read(pcap(101, frame));
    assertEquals(1, read.datagrams().size() + read.capture().framesSkipped());
  }

  private static byte[] udp(int payloadBytes) {
    return ByteBuffer.allocate(8 + payloadBytes).putShort(4, (short) (8 + payloadBytes)).array();
  }

  private static byte[] gre(int flags, int etherType, int optionalBytes, byte[] payload) {
    return ByteBuffer.allocate(4 + optionalBytes + payload.length)
        .putInt(flags << 16 | etherType)
        .put(4 + optionalBytes, payload)
        .array();
  }

  private static byte[] ipv4(int protocol, int fragment, byte[] payload) {
    return ByteBuffer.allocate(20 + payload.length)
        .put(0, (byte) 0x45)
        .putShort(6, (short) fragment)
        .put(9, (byte) protocol)
        .put(20, payload)
        .array();
  }

  private static byte[] pcap(int linkType, byte[]... frames) {
    ByteBuffer file = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);
    file.putInt(0xa1b2c3d4).putInt(0x40002).putLong(0).putInt(65_535).putInt(linkType);
    for (byte[] frame : frames) {
      file.putLong(0).putInt(frame.length).putInt(frame.length).put(frame);
    }
    return Arrays.copyOf(file.array(), file.position());
  }

  private static List<String> warnings(byte[] content) throws IOException {
    var warnings = new ArrayList<String>();
    stream(
        content,
        new DatagramSink() {
          @Override
          public void datagram(byte[] bytes) {}

          @Override
          public void warning(String message) {
            warnings.add(message);
          }
        });
    return warnings;
  }
}
