package org.vexor.runtime.sending;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.tpu.leader.LeaderContact;
import org.vexor.tpu.leader.LeaderContacts;

/// Leader addresses from gossip, including the QUIC vote ports that RPC does not list. Thread-safe.
public final class GossipContacts implements LeaderContacts {
  private final Supplier<List<KnownContact>> known;
  private final Predicate<Endpoint> mayContact;
  private volatile Index index = new Index(List.of(), Map.of());

  private record Index(List<KnownContact> of, Map<Pubkey, LeaderContact> byIdentity) {}

  /// @param known the current gossip contacts; must return the same list instance while they are
  ///   unchanged
  /// @param mayContact whether an advertised address may be used
  public GossipContacts(Supplier<List<KnownContact>> known, Predicate<Endpoint> mayContact) {
    this.mayContact = mayContact;
    this.known = known;
  }

  @SuppressWarnings("ReferenceEquality") // a new list instance signals a change
  @Override
  public Optional<LeaderContact> contact(Pubkey identity) {
    List<KnownContact> now = known.get();
    Index current = index;
    if (current.of() != now) { // a race only builds the same index twice
      current = index(now);
      index = current;
    }
    return Optional.ofNullable(current.byIdentity().get(identity));
  }

  private Index index(List<KnownContact> contacts) {
    Map<Pubkey, LeaderContact> byIdentity = HashMap.newHashMap(contacts.size());
    for (KnownContact contact : contacts) {
      ContactInfo info = contact.info();
      byIdentity.put(
          info.owner(),
          new LeaderContact(
              info.owner(),
              socket(info, SocketKey.TPU_QUIC),
              socket(info, SocketKey.TPU_VOTE),
              socket(info, SocketKey.TPU_VOTE_QUIC)));
    }
    return new Index(contacts, byIdentity);
  }

  private Optional<InetSocketAddress> socket(ContactInfo info, SocketKey key) {
    return info.socket(key).filter(mayContact).map(Endpoint::toSocketAddress);
  }
}
