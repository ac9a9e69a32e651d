package org.vexor.masque.bind.proxy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Assigns clients to the proxy's public addresses. Thread-safe.
final class AddressBook {
  private final List<BindAddress> addresses;
  private final Map<String, Stay> stays = new HashMap<>();

  private static final class Stay {
    private final BindAddress address;
    private int ports;

    private Stay(BindAddress address) {
      this.address = address;
    }
  }

  AddressBook(List<BindAddress> addresses) {
    this.addresses = addresses;
  }

  /// Returns the address for a new port: the client's current one, or else the one with the fewest
  /// clients.
  synchronized BindAddress take(String client) {
    Stay stay =
        stays.computeIfAbsent(
            client,
            _ ->
                new Stay(
                    addresses.stream().min(Comparator.comparingLong(this::clients)).orElseThrow()));
    stay.ports++;
    return stay.address;
  }

  private long clients(BindAddress address) {
    return stays.values().stream().filter(stay -> stay.address.equals(address)).count();
  }

  synchronized void giveBack(String client) {
    Stay stay = Objects.requireNonNull(stays.get(client));
    stay.ports--;
    if (stay.ports == 0) {
      stays.remove(client);
    }
  }
}
