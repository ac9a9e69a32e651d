package org.vexor.tpu.leader;

import static org.vexor.solana.Epochs.LEADER_WINDOW_SLOTS;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.vexor.solana.Pubkey;

/// Maps TPU addresses to the recent and upcoming leaders that advertise them. Several leaders can
/// share one address, such as that of a relayer, and each of them can read what is sent there.
/// Thread-safe.
final class SharedAddresses {
  /// The range covers the lifetime of a blockhash, with a margin for an uncertain current slot.
  private static final long SLOTS_BEFORE = 16;

  private static final long SLOTS_AFTER = 176;

  /// The maximum delay before a change of address is noticed.
  private static final long REFRESH_NS = 100_000_000L;

  private final LongFunction<Optional<Pubkey>> leaderOfSlot;
  private final LeaderContacts contacts;
  private volatile Index index = new Index(-1, 0, Map.of());

  private record Index(long slot, long builtNs, Map<InetSocketAddress, List<Pubkey>> leaders) {}

  SharedAddresses(LongFunction<Optional<Pubkey>> leaderOfSlot, LeaderContacts contacts) {
    this.leaderOfSlot = leaderOfSlot;
    this.contacts = contacts;
  }

  /// Rebuilds the index for the leaders around `currentSlot`, unless it is fresh. An empty index is
  /// never fresh, because the schedule and the addresses may arrive at any moment.
  void refresh(long currentSlot, long nowNs) {
    Index current = index;
    if (current.slot() == currentSlot
        && nowNs - current.builtNs() < REFRESH_NS
        && !current.leaders().isEmpty()) {
      return;
    }
    Map<InetSocketAddress, List<Pubkey>> leaders = new HashMap<>();
    for (long slot = Math.max(0, currentSlot - SLOTS_BEFORE);
        slot <= currentSlot + SLOTS_AFTER;
        slot += LEADER_WINDOW_SLOTS) {
      leaderOfSlot
          .apply(slot)
          .ifPresent(
              leader ->
                  contacts
                      .contact(leader)
                      .flatMap(LeaderContact::tpu)
                      .ifPresent(
                          tpu -> leaders.computeIfAbsent(tpu, _ -> new ArrayList<>()).add(leader)));
    }
    index = new Index(currentSlot, nowNs, leaders);
  }

  /// Returns whether `filter` allows every indexed leader at `address`. Does not allocate.
  boolean allAllowed(InetSocketAddress address, LeaderFilter filter) {
    List<Pubkey> leaders = index.leaders().getOrDefault(address, List.of());
    for (int i = 0; i < leaders.size(); i++) {
      if (!filter.allows(leaders.get(i))) {
        return false;
      }
    }
    return true;
  }
}
