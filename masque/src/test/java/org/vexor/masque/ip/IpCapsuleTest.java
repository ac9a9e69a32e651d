package org.vexor.masque.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.capsule.Varint;
import org.vexor.masque.ip.IpCapsule.AddressAssign;
import org.vexor.masque.ip.IpCapsule.AddressRequest;
import org.vexor.masque.ip.IpCapsule.RouteAdvertisement;
import org.vexor.masque.proxy.policy.Network;

/// Tests the CONNECT-IP capsules: ADDRESS_ASSIGN (type 1), ADDRESS_REQUEST (2) and
/// ROUTE_ADVERTISEMENT (3).
final class IpCapsuleTest {
  private static Optional<IpCapsule> read(long type, String hex) {
    return IpCapsule.read(
        type, Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex.replace(" ", ""))));
  }

  private static AssignedAddress address(long id, String network) {
    return new AssignedAddress(id, Network.parse(network));
  }

  private static IpRange range(String network, int protocol) {
    return IpRange.of(Network.parse(network), protocol);
  }

  /// Checks the layout of ADDRESS_ASSIGN and ADDRESS_REQUEST against RFC 9484 §4.7.
  @Test
  void decodesTheRfcAddressLayout() {
    assertEquals(
        Optional.of(new AddressAssign(List.of(address(0, "192.0.2.11/32")))),
        read(1, "00 04 c000020b 20"));
    assertEquals(
        Optional.of(
            new AddressRequest(List.of(address(1, "0.0.0.0/32"), address(2, "2001:db8::/32")))),
        read(2, "01 04 00000000 20  02 06 20010db8000000000000000000000000 20"));
    assertEquals(Optional.of(new AddressAssign(List.of())), read(1, ""));
  }

  @Test
  void capsulesRoundTrip() {
    for (IpCapsule capsule :
        new IpCapsule[] {
          new AddressAssign(List.of(address(0, "10.0.0.1"), address(70, "fd00::/64"))),
          new AddressRequest(List.of(address(1, "0.0.0.0/24"), address(300, "::/128"))),
          RouteAdvertisement.of(
              List.of(range("::/0", 0), range("10.0.0.0/8", 17), range("11.0.0.0/8", 0)))
        }) {
      ByteBuf encoded = capsule.encode(UnpooledByteBufAllocator.DEFAULT);
      assertEquals(capsule.type(), Varint.read(encoded));
      assertEquals(encoded.readableBytes() - 1, Varint.read(encoded));
      assertEquals(Optional.of(capsule), IpCapsule.read(capsule.type(), encoded));
      assertTrue(encoded.release());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | 00 05 c000020b 20                    | unknown IP version
          1 | 00 04 c000020b 21                    | prefix too long
          1 | 00 04 c000020b 18                    | host bits are set
          1 | 00 04 c000020b                       | truncated entry
          1 | 00 04 c000020b 20 00                 | trailing byte
          1 | 00 06 00000000000000000000ffff01020304 80 | an IPv4-mapped address
          2 | ''                                   | no addresses requested
          2 | 00 04 00000000 20                    | request ID 0
          2 | 01 04 00000000 20 01 04 00000000 20  | duplicate request ID
          3 | 04 0a000002 0a000001 00              | end is before start
          3 | 04 0b000000 0bffffff 00 04 0a000000 0affffff 00 | ranges out of order
          3 | 04 0a000000 0affffff 00 04 0a000001 0affffff 00 | overlapping ranges
          3 | 04 0a000000 0affffff 11 04 0a000000 0affffff 06 | protocols out of order
          3 | 04 0a000000 0affffff 00 04 0a000000 0affffff 06 | protocol 0 overlaps TCP
          3 | 06 0a000000 0affffff 00              | version 6, 4-byte addresses
          """)
  void rejectsMalformedCapsules(long type, String value, String description) {
    assertEquals(Optional.empty(), read(type, value), description);
  }

  @FuzzTest
  void anyValueIsRejectedOrRoundTrips(byte[] bytes) {
    for (long type = AddressAssign.TYPE; type <= RouteAdvertisement.TYPE; type++) {
      Optional<IpCapsule> read = IpCapsule.read(type, Unpooled.wrappedBuffer(bytes));
      read.ifPresent(
          capsule -> {
            ByteBuf reencoded = Unpooled.buffer();
            capsule.writeValue(reencoded);
            assertEquals(read, IpCapsule.read(capsule.type(), reencoded));
          });
    }
  }

  /// A configuration may contain overlapping routes, but a ROUTE_ADVERTISEMENT must not.
  @Test
  void mergesOverlappingRoutes() {
    assertEquals(
        new RouteAdvertisement(
            List.of(range("9.0.0.0/8", 0), range("11.0.0.0/8", 0), range("12.0.0.0/8", 17))),
        RouteAdvertisement.of(
            List.of(
                range("11.0.0.0/8", 0),
                range("12.0.0.0/8", 17),
                range("9.9.0.0/16", 0),
                range("9.0.0.0/8", 0),
                range("9.255.0.0/16", 0))));
  }
}
