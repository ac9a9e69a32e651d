package org.vexor.masque.bind;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.ResponseHead;
import org.vexor.packet.Endpoint;

/// Tests the capsules (types 0x11 to 0x13) and the response of bound UDP.
final class BindCapsuleTest {
  private static Optional<BindCapsule> roundTrip(BindCapsule capsule) {
    ByteBuf encoded = capsule.encode(UnpooledByteBufAllocator.DEFAULT);
    long type = Varint.read(encoded);
    assertEquals(Varint.read(encoded), encoded.readableBytes());
    return BindCapsule.read(type, encoded);
  }

  /// Checks the layout of COMPRESSION_ASSIGN (type 0x11) from draft-ietf-masque-connect-udp-listen:
  /// the context ID, the IP version (0 for no peer), the address and the port.
  @ParameterizedTest
  @CsvSource({
    "0200, 2, ",
    "0204c0000201d431, 2, 192.0.2.1:54321",
    "404006fe8000000000000000000000000000010035, 64, [fe80::1]:53",
  })
  void decodesAnAssignmentWithOrWithoutAPeer(String valueHex, long context, String peer) {
    var expected = new BindCapsule.Assign(context, Optional.ofNullable(peer).map(Endpoint::parse));
    assertEquals(
        Optional.of(expected),
        BindCapsule.read(0x11, Unpooled.wrappedBuffer(HexFormat.of().parseHex(valueHex))));
    assertEquals(Optional.of(expected), roundTrip(expected));
  }

  /// The types are decimal here: 17 is COMPRESSION_ASSIGN and 18 is COMPRESSION_ACK.
  @ParameterizedTest
  @CsvSource({"17, ''", "17, 02", "17, 020000", "17, 0204c0000201d4", "17, 0205", "18, 0200"})
  void rejectsTruncatedAndOversizedValues(long type, String valueHex) {
    assertEquals(
        Optional.empty(),
        BindCapsule.read(type, Unpooled.wrappedBuffer(HexFormat.of().parseHex(valueHex))));
  }

  @Test
  void theResponseListsThePublicAddresses() {
    List<Endpoint> addresses =
        List.of(Endpoint.parse("192.0.2.45:54321"), Endpoint.parse("[2001:db8::1]:54321"));
    ResponseHead head = BoundRequest.granted(addresses);
    assertEquals(
        "\"192.0.2.45:54321\", \"[2001:db8:0:0:0:0:0:1]:54321\"",
        head.fields().single("proxy-public-address").orElseThrow());
    assertEquals(addresses, BoundRequest.publicAddresses(head));
    assertEquals(List.of(), BoundRequest.publicAddresses(ResponseHead.tunnel(FieldLines.EMPTY)));
  }

  @FuzzTest
  void anyValueIsParsedOrRejected(byte[] bytes) {
    for (long type = 0x11; type <= 0x13; type++) {
      Optional<BindCapsule> parsed = BindCapsule.read(type, Unpooled.wrappedBuffer(bytes));
      parsed.ifPresent(capsule -> assertEquals(parsed, roundTrip(capsule)));
    }
  }
}
