package org.vexor.serve.stream.access;

import org.vexor.base.MemoryBudget;

/// The stream subscription limits of the node or of one token.
///
/// @param subscribers the maximum number of concurrent subscriptions
/// @param filters the maximum number of filters in one request
/// @param accounts the maximum number of accounts in the filters of all subscriptions together
public record StreamLimits(int subscribers, int filters, int accounts) {

  public static final int DEFAULT_FILTERS = 10_000;

  public static final StreamLimits DEFAULT =
      new StreamLimits(
          MemoryBudget.STREAM_SUBSCRIBERS.limit(),
          DEFAULT_FILTERS,
          MemoryBudget.STREAM_ACCOUNTS.limit());
}
