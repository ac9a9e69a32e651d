package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.vexor.masque.uri.UdpTarget;

final class SocksDatagramTest {
  private static void assertRoundTrip(UdpTarget target, byte[] payload) {
    ByteBuf encoded = Unpooled.wrappedBuffer(SocksDatagram.header(target), payload);
    assertEquals(Optional.of(target), SocksDatagram.read(encoded));
    assertArrayEquals(payload, ByteBufUtil.getBytes(encoded));
  }

  @Property(tries = 100)
  void roundTrips(
      @ForAll @Size(16) byte[] address,
      @ForAll @AlphaChars @StringLength(min = 1, max = 63) String name,
      @ForAll @IntRange(min = 1, max = 65_535) int port,
      @ForAll byte[] payload)
      throws Exception {
    assertRoundTrip(UdpTarget.of(InetAddress.getByAddress(address), port), payload);
    assertRoundTrip(new UdpTarget(name, Optional.empty(), port), payload);
  }

  @FuzzTest(maxDuration = "5s")
  void anyParsedTargetRoundTrips(byte[] bytes) {
    ByteBuf datagram = Unpooled.wrappedBuffer(bytes);
    Optional<UdpTarget> target = SocksDatagram.read(datagram);
    if (target.isPresent()) {
      ByteBuf reencoded = Unpooled.wrappedBuffer(SocksDatagram.header(target.get()));
      assertEquals(target, SocksDatagram.read(reencoded));
    }
  }

  /// The header has the address type "domain name", the IPv6 literal `E::E` and port 53.
  @Test
  void anAddressLiteralSentAsANameIsNormalized() {
    anyParsedTargetRoundTrips(HexFormat.of().parseHex("0000000304453a3a450035"));
  }
}
