package org.vexor.runtime.finality;

import java.time.Duration;
import org.apiguardian.api.API;
import org.vexor.turbine.store.ChainEntry;

/// When the finalized chain reports a gap instead of waiting.
///
/// @param repairs whether missing blocks are requested from peers
/// @param backfillSlots how many slots of one outage are fetched
/// @param timeout how long the chain waits for a missing block while repair makes no progress
@API(status = API.Status.STABLE)
public record ChainLimits(boolean repairs, int backfillSlots, Duration timeout) {
  public static final int MIN_BACKFILL_SLOTS = 32;
  public static final int MAX_BACKFILL_SLOTS = 100_000;

  /// Backfills up to 35 minutes of mainnet; nearly all peers keep two hours.
  public static final ChainLimits DEFAULT = new ChainLimits(true, 10_000, Duration.ofSeconds(20));

  /// Requests no repair, and waits only for late turbine shreds.
  public static final ChainLimits WITHOUT_REPAIR =
      new ChainLimits(false, MAX_BACKFILL_SLOTS, Duration.ofSeconds(2));

  /// The reason of a gap whose `timeout` has expired.
  ChainEntry.Reason timeoutReason() {
    return repairs ? ChainEntry.Reason.UNAVAILABLE : ChainEntry.Reason.REPAIR_DISABLED;
  }

  /// How far the chain may fall behind the cluster; this bounds memory.
  int maxLagSlots() {
    return 2 * backfillSlots + 4_096;
  }
}
