package org.vexor.node.cli.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.serve.json.ContactRow;
import org.vexor.solana.Pubkey;

/// Tests how `vexor spy` filters, sorts and formats gossip contacts.
final class SpyOutputTest {
  /// The current time, from which the age of a contact is computed.
  private static final long NOW_MS = 100;

  private static final int AGAVE_CLIENT_ID = 3;

  private static final List<KnownContact> CONTACTS =
      List.of(
          contact(1, new ClientVersion(4, 2, 2, 0, 0, AGAVE_CLIENT_ID), 5),
          contact(2, ClientVersion.VEXOR, 9));

  @Test
  void rowsAreFilteredAndSorted() {
    assertEquals(2, ContactRow.of(CONTACTS, "", ContactRow.Order.IDENTITY, NOW_MS).size());
    assertEquals(
        "Agave",
        ContactRow.of(CONTACTS, "agave", ContactRow.Order.AGE, NOW_MS).getFirst().client());
    assertEquals(
        "Vexor", ContactRow.of(CONTACTS, "", ContactRow.Order.STAKE, NOW_MS).getFirst().client());
    assertEquals(
        List.of(60L, 80L),
        ContactRow.of(CONTACTS, "10.0.0.", ContactRow.Order.AGE, NOW_MS).stream()
            .map(ContactRow::ageMs)
            .toList());
    assertEquals(List.of(), ContactRow.of(CONTACTS, "nobody", ContactRow.Order.AGE, NOW_MS));
  }

  @Test
  void versionsAreSortedNumerically() {
    // The top two bits of the minor version are the pre-release stage. In a pre-release, the patch
    // field holds the pre-release number.
    int beta = 2 << 14;
    List<KnownContact> contacts =
        List.of(
            contact(1, new ClientVersion(3, 9, 12, 0, 0, AGAVE_CLIENT_ID), 0),
            contact(2, new ClientVersion(3, beta | 10, 2, 0, 0, AGAVE_CLIENT_ID), 0),
            contact(3, new ClientVersion(3, 10, 0, 0, 0, AGAVE_CLIENT_ID), 0),
            contact(4, new ClientVersion(3, beta | 10, 11, 0, 0, AGAVE_CLIENT_ID), 0),
            contact(5, new ClientVersion(3, 9, 2, 0, 0, AGAVE_CLIENT_ID), 0));
    assertEquals(
        List.of("3.10.0", "3.10.0-beta.11", "3.10.0-beta.2", "3.9.12", "3.9.2"),
        ContactRow.of(contacts, "", ContactRow.Order.VERSION, NOW_MS).stream()
            .map(ContactRow::version)
            .toList());
  }

  @Test
  void theSummaryCountsByClientAndVersion() {
    List<ContactRow> rows = ContactRow.of(CONTACTS, "", ContactRow.Order.IDENTITY, NOW_MS);
    var text = new StringWriter();
    ContactTable.print(rows, 1, new PrintWriter(text));
    assertTrue(text.toString().contains("and 1 more"), text.toString());
    assertTrue(text.toString().contains("2 nodes: 1 Agave 4.2.2, 1 Vexor 0.8.0"), text.toString());
  }

  @Test
  void csvHasAColumnForEachSocket() {
    var text = new StringWriter();
    ContactCsv.print(
        ContactRow.of(CONTACTS, "", ContactRow.Order.AGE, NOW_MS), new PrintWriter(text));
    List<String> lines = text.toString().lines().toList();
    assertEquals(3, lines.size());
    for (String line : lines) {
      // The six fixed columns are separated by five commas, and each socket column adds one.
      assertEquals(5 + SocketKey.values().length, line.chars().filter(c -> c == ',').count(), line);
    }
    assertTrue(lines.get(1).contains("10.0.0.2:8001"), lines.get(1));
  }

  /// Returns a contact with the gossip address `10.0.0.<nodeNumber>:8001` and a timestamp of 20 ms
  /// times `nodeNumber`.
  private static KnownContact contact(int nodeNumber, ClientVersion version, long stake) {
    byte[] key = new byte[Pubkey.LENGTH];
    key[0] = (byte) nodeNumber;
    return new KnownContact(
        ContactInfo.of(
            Pubkey.of(key),
            1,
            1,
            4242,
            version,
            Map.of(SocketKey.GOSSIP, Endpoint.parse("10.0.0." + nodeNumber + ":8001"))),
        20L * nodeNumber,
        stake);
  }
}
