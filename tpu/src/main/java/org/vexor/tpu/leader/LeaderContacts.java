package org.vexor.tpu.leader;

import java.util.List;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// A source of leader addresses, such as gossip or `getClusterNodes`. Thread-safe; must not block.
@FunctionalInterface
public interface LeaderContacts {
  /// The addresses of a node. It is called for each plan, so a change takes effect at once.
  Optional<LeaderContact> contact(Pubkey identity);

  /// Uses the first of `sources` that has an address of the node.
  static LeaderContacts firstOf(List<LeaderContacts> sources) {
    List<LeaderContacts> all = List.copyOf(sources);
    return identity ->
        all.stream()
            .flatMap(source -> source.contact(identity).stream())
            .filter(LeaderContact::isReachable)
            .findFirst();
  }
}
