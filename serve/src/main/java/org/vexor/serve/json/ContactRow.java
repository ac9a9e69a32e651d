package org.vexor.serve.json;

import java.lang.module.ModuleDescriptor;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.ContactSocket;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;

/// A gossip peer's contact info, as one row of a table of peers.
///
/// @param client the name of the peer's validator client
/// @param ageMs the time since the contact info was last received
/// @param sockets the peer's addresses by socket name
public record ContactRow(
    String identity,
    int shredVersion,
    String version,
    String client,
    long stakeLamports,
    long ageMs,
    Map<String, String> sockets) {

  /// The column to sort by. `VERSION` and `STAKE` sort in descending order, the others in ascending
  /// order. Versions are compared numerically, and a pre-release is lower than its release.
  public enum Order {
    IDENTITY,
    VERSION,
    CLIENT,
    STAKE,
    AGE;

    private Comparator<ContactRow> comparator() {
      return switch (this) {
        case IDENTITY -> Comparator.comparing(ContactRow::identity);
        case VERSION ->
            Comparator.comparing((ContactRow row) -> ModuleDescriptor.Version.parse(row.version()))
                .reversed();
        case CLIENT -> Comparator.comparing(ContactRow::client);
        case STAKE -> Comparator.comparingLong(ContactRow::stakeLamports).reversed();
        case AGE -> Comparator.comparingLong(ContactRow::ageMs);
      };
    }
  }

  /// Returns the sorted rows whose identity, version, client, socket names or addresses contain
  /// `filter`, ignoring case.
  public static List<ContactRow> of(
      List<KnownContact> contacts, String filter, Order order, long nowMs) {
    String lowerCaseFilter = filter.toLowerCase(Locale.ROOT);
    return contacts.stream()
        .map(contact -> of(contact, nowMs))
        .filter(row -> row.searchText().toLowerCase(Locale.ROOT).contains(lowerCaseFilter))
        .sorted(order.comparator().thenComparing(ContactRow::identity))
        .toList();
  }

  private static ContactRow of(KnownContact contact, long nowMs) {
    ContactInfo info = contact.info();
    var sockets = new LinkedHashMap<String, String>();
    for (ContactSocket socket : info.sockets()) {
      SocketKey.of(socket.key())
          .ifPresent(
              key ->
                  info.socket(key)
                      .ifPresent(endpoint -> sockets.put(key.text(), endpoint.toString())));
    }
    return new ContactRow(
        info.owner().toString(),
        info.shredVersion(),
        info.version().number(),
        info.version().clientName(),
        contact.stakeLamports(),
        Math.max(0, nowMs - contact.lastUpdateMs()),
        sockets);
  }

  private String searchText() {
    return identity + ' ' + version + ' ' + client + ' ' + sockets;
  }
}
