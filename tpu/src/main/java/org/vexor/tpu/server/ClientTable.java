package org.vexor.tpu.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The tables of a TPU server's staked and unstaked connections. A full table evicts connections to
/// admit new ones. Thread-safe. A single lock is enough, because it is taken per connection and not
/// per transaction.
final class ClientTable {
  /// The fraction of unstaked connections that an eviction keeps. Agave evicts a tenth at a time.
  private static final double RETAINED_FRACTION = 0.9;

  private final ServerLimits.Connections limits;
  private final Map<Object, Integer> countsByPeer = new HashMap<>();

  /// The connections in the staked table. This set and `unstaked` are both in order of arrival.
  private final Set<ClientConnection> staked = new LinkedHashSet<>();

  private final Set<ClientConnection> unstaked = new LinkedHashSet<>();

  ClientTable(ServerLimits.Connections limits) {
    this.limits = limits;
  }

  /// The result of an admission.
  ///
  /// @param refusal why the connection is refused; empty if it is admitted
  /// @param evicted the connections that the caller must close to make space for it
  record Admission(Optional<ServerEvent> refusal, List<ClientConnection> evicted) {
    private static Admission refused(ServerEvent reason) {
      return new Admission(Optional.of(reason), List.of());
    }
  }

  /// Admits or refuses a connection. If the staked table is full and has no connection with less
  /// stake to evict, a staked client goes into the unstaked table.
  synchronized Admission admit(ClientConnection client) {
    if (countsByPeer.getOrDefault(client.peerKey(), 0) >= maxConnectionsPerPeer(client)) {
      return Admission.refused(ServerEvent.TOO_MANY);
    }
    var evicted = new ArrayList<ClientConnection>();
    boolean usesStakedTable = client.isStaked() && tryFreeStakedSpace(client, evicted);
    if (!usesStakedTable && limits.unstaked() == 0) {
      return Admission.refused(ServerEvent.DISALLOWED);
    }
    if (!usesStakedTable) {
      evictUnstakedIfFull(evicted);
    }
    (usesStakedTable ? staked : unstaked).add(client);
    countsByPeer.merge(client.peerKey(), 1, Integer::sum);
    return new Admission(Optional.empty(), evicted);
  }

  private int maxConnectionsPerPeer(ClientConnection client) {
    return client.isStaked() ? limits.perIdentity() : limits.perAddress();
  }

  /// Returns whether the staked table has space for `client`. If the table is full, first evicts
  /// the connection with the lowest stake, provided that its stake is less than the client's.
  private boolean tryFreeStakedSpace(ClientConnection client, List<ClientConnection> evicted) {
    if (staked.size() < ServerLimits.STAKED_CONNECTIONS) {
      return true;
    }
    Optional<ClientConnection> lowestStakeConnection =
        staked.stream().min((a, b) -> Long.compare(a.stake(), b.stake()));
    if (lowestStakeConnection.isEmpty() || lowestStakeConnection.get().stake() >= client.stake()) {
      return false;
    }
    remove(lowestStakeConnection.get());
    evicted.add(lowestStakeConnection.get());
    return true;
  }

  private void evictUnstakedIfFull(List<ClientConnection> evicted) {
    if (unstaked.size() < limits.unstaked()) {
      return;
    }
    int retainedCount = (int) Math.min(limits.unstaked() - 1, RETAINED_FRACTION * unstaked.size());
    List.copyOf(unstaked).stream()
        .limit(unstaked.size() - retainedCount)
        .forEach(
            oldest -> {
              remove(oldest);
              evicted.add(oldest);
            });
  }

  /// Removes a connection, and returns whether it was present.
  synchronized boolean remove(ClientConnection client) {
    boolean removed = staked.remove(client) || unstaked.remove(client);
    if (removed) {
      countsByPeer.computeIfPresent(client.peerKey(), (_, count) -> count == 1 ? null : count - 1);
    }
    return removed;
  }

  synchronized List<ClientConnection> all() {
    var all = new ArrayList<>(staked);
    all.addAll(unstaked);
    return all;
  }

  synchronized int size() {
    return staked.size() + unstaked.size();
  }
}
