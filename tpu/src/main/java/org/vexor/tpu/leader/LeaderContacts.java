package org.vexor.tpu.leader;

import java.util.List;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// A source of leader addresses, such as gossip or `getClusterNodes`. Thread-safe; must not block.
@FunctionalInterface
public interface LeaderContacts {
  /// Returns the addresses of a node, or empty if it is unknown. It is called each time leaders are
  /// selected, so an address change takes effect at once.
  Optional<LeaderContact> contact(Pubkey identity);

  /// Returns a source that looks up a node in each of `sources` in order, and returns the first
  /// contact that has an address.
  static LeaderContacts firstOf(List<LeaderContacts> sources) {
    List<LeaderContacts> sourcesCopy = List.copyOf(sources);
    return identity ->
        sourcesCopy.stream()
            .flatMap(source -> source.contact(identity).stream())
            .filter(LeaderContact::isReachable)
            .findFirst();
  }
}
