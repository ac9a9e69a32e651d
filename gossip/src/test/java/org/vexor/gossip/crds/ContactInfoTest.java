package org.vexor.gossip.crds;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;
import org.vexor.testkit.Fixtures;

final class ContactInfoTest {
  private static final IpAddress LOOPBACK = IpAddress.of(Endpoint.loopback(0));

  @Test
  void decodesAgaveVector() throws IOException {
    JsonNode vector =
        new ObjectMapper()
            .readTree(Fixtures.solanaBytes("vectors/gossip.json"))
            .path("contact_info");
    byte[] bytes = HexFormat.of().parseHex(vector.path("hex").asText());
    var validationError = new ValidationError();
    var in = new WireReader(bytes);
    ContactInfo info = ContactInfoCodec.read(in, validationError);
    in.expectEnd();
    assertTrue(in.ok());
    assertEquals(GossipRefusal.NONE, validationError.reason());
    assertEquals(vector.path("pubkey").asText(), info.owner().toString());
    assertEquals(vector.path("wallclock_ms").asLong(), info.wallclockMs());
    assertEquals(vector.path("outset_us").asLong(), info.outsetUs());
    assertEquals(vector.path("shred_version").asInt(), info.shredVersion());
    assertEquals(vector.path("version").asText(), info.version().number());
    assertEquals(vector.path("feature_set").asInt(), info.version().featureSet());
    assertEquals("Agave", info.version().clientName());
    JsonNode sockets = vector.path("sockets_by_key");
    assertEquals(sockets.size(), info.sockets().size());
    for (Map.Entry<String, JsonNode> socket : sockets.properties()) {
      SocketKey key = SocketKey.of(Integer.parseInt(socket.getKey())).orElseThrow();
      assertEquals(
          Optional.of(Endpoint.loopback(socket.getValue().asInt())), info.socket(key), key.text());
    }
    assertArrayEquals(bytes, bytes(info));
  }

  @Test
  void formatsPreReleaseVersionsAndClientNames() {
    assertEquals("4.3.0-beta.1", new ClientVersion(4, 0x8003, 1, 0, 0, 3).number());
    assertEquals("4.0.0-alpha.2", new ClientVersion(4, 0xc000, 2, 0, 0, 3).number());
    assertEquals("client 77", new ClientVersion(4, 0, 0, 0, 0, 77).clientName());
    assertEquals("Vexor", ClientVersion.VEXOR.clientName());
  }

  @Test
  void omitsUnusableSockets() {
    for (String host : List.of("0.0.0.0", "224.0.0.1", "[::]", "[ff02::1]")) {
      Endpoint endpoint = Endpoint.parse(host + ":8001");
      assertEquals(Optional.empty(), withGossip(endpoint).socket(SocketKey.GOSSIP), host);
    }
    assertEquals(Optional.empty(), withGossip(Endpoint.loopback(0)).socket(SocketKey.GOSSIP));
    assertEquals(Optional.empty(), withGossip(Endpoint.loopback(8001)).socket(SocketKey.TVU));
    assertTrue(withGossip(Endpoint.parse("[::1]:8001")).hasIpv6());
  }

  @Test
  void rejectsInconsistentAddressesAndSockets() {
    assertEquals(
        GossipRefusal.NONE, validationError(List.of(LOOPBACK), new ContactSocket(0, 0, 5)));
    assertEquals(
        GossipRefusal.NONE, validationError(List.of(LOOPBACK), new ContactSocket(200, 0, 5)));
    assertEquals(
        GossipRefusal.CONTACT_INFO, validationError(List.of(), new ContactSocket(0, 0, 5)));
    assertEquals(GossipRefusal.CONTACT_INFO, validationError(List.of(LOOPBACK)), "nobody uses it");
    assertEquals(
        GossipRefusal.CONTACT_INFO,
        validationError(
            List.of(LOOPBACK, LOOPBACK), new ContactSocket(0, 0, 5), new ContactSocket(1, 1, 5)),
        "twice the same");
    assertEquals(
        GossipRefusal.CONTACT_INFO,
        validationError(List.of(LOOPBACK), new ContactSocket(3, 0, 5), new ContactSocket(3, 0, 6)),
        "two of one key");
  }

  @Test
  void rejectsPortOverflow() {
    byte[] bytes =
        bytes(contact(List.of(LOOPBACK), new ContactSocket(0, 0, 5), new ContactSocket(1, 0, 300)));
    var in = new WireReader(bytes);
    // Ports are encoded as varint deltas. Set the last delta to 16383, the maximum for two bytes:
    // added to the first port, 5, it still gives a valid port.
    bytes[bytes.length - 3] = (byte) 0xff;
    bytes[bytes.length - 2] = (byte) 0x7f;
    var validationError = new ValidationError();
    ContactInfoCodec.read(in, validationError);
    assertEquals(GossipRefusal.NONE, validationError.reason());
    // After a first port of 60000, the same delta exceeds 65535.
    byte[] overflowing =
        bytes(
            contact(
                List.of(LOOPBACK),
                new ContactSocket(0, 0, 60_000),
                new ContactSocket(1, 0, 65_535)));

    overflowing[overflowing.length - 3] = (byte) 0xff;
    overflowing[overflowing.length - 2] = (byte) 0x7f;
    validationError.clear();
    ContactInfoCodec.read(in.wrap(overflowing), validationError);
    assertEquals(GossipRefusal.CONTACT_INFO, validationError.reason());
  }

  @Test
  void comparesByStartTimeThenWallclock() {
    ContactInfo first = contact(List.of());
    ContactInfo restarted =
        new ContactInfo(Pubkey.ZERO, 1, 9, 0, ClientVersion.VEXOR, List.of(), List.of(), List.of());
    assertTrue(restarted.compareAge(first) > 0, "although its wall clock is earlier");
    assertTrue(first.at(8).compareAge(first) > 0);
    assertEquals(0, first.compareAge(first));
  }

  @Property(tries = 200)
  void roundTrips(@ForAll long seed) {
    ContactInfo info = RandomValues.contactInfo(Pubkey.ZERO, new Random(seed));
    var validationError = new ValidationError();
    assertEquals(info, ContactInfoCodec.read(new WireReader(bytes(info)), validationError));
    assertEquals(GossipRefusal.NONE, validationError.reason());
  }

  private static ContactInfo withGossip(Endpoint gossip) {
    return ContactInfo.of(
        Pubkey.ZERO, 5, 7, 0, ClientVersion.VEXOR, Map.of(SocketKey.GOSSIP, gossip));
  }

  private static ContactInfo contact(List<IpAddress> addresses, ContactSocket... sockets) {
    return new ContactInfo(
        Pubkey.ZERO, 5, 7, 0, ClientVersion.VEXOR, addresses, List.of(sockets), List.of());
  }

  /// Encodes and decodes a contact info, and returns the decoder's validation error.
  private static GossipRefusal validationError(
      List<IpAddress> addresses, ContactSocket... sockets) {
    var validationError = new ValidationError();
    var in = new WireReader(bytes(contact(addresses, sockets)));
    ContactInfoCodec.read(in, validationError);
    assertTrue(in.ok());
    return validationError.reason();
  }

  private static byte[] bytes(ContactInfo info) {
    var out = new WireWriter(new byte[1232]);
    ContactInfoCodec.write(info, out);
    return out.toByteArray();
  }
}
