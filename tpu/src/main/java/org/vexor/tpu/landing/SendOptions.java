package org.vexor.tpu.landing;

import java.util.List;
import org.apiguardian.api.API;
import org.vexor.tpu.leader.FanOut;
import org.vexor.tpu.leader.LeaderFilter;

/// The options for sending transactions and for deciding that they have landed.
///
/// @param fanOut how many leaders receive each transaction
/// @param strictKeys whether the public key in a leader's TLS certificate must be the leader's
///   identity key. This excludes Firedancer leaders, which present a random key.
/// @param commitment the commitment level at which a transaction counts as landed: `processed`,
///   `confirmed` or `finalized`
/// @param limitsNonceRetries whether a durable-nonce transaction is resent for only 150 blocks, as
///   an RPC node would do. Otherwise it is resent until its nonce is used, for up to seven days.
/// @param leaderFilter selects the leaders that may receive transactions
/// @param maxRetries how often a transaction is resent at most, as `sendTransaction`'s `maxRetries`
@API(status = API.Status.STABLE)
public record SendOptions(
    FanOut fanOut,
    boolean strictKeys,
    String commitment,
    boolean limitsNonceRetries,
    LeaderFilter leaderFilter,
    int maxRetries) {
  private static final List<String> COMMITMENTS = List.of("processed", "confirmed", "finalized");

  /// Sends to two leaders, accepts any TLS key, and waits for `confirmed` commitment.
  public static final SendOptions DEFAULT = new SendOptions(FanOut.DEFAULT, false, "confirmed");

  /// Validates the options.
  ///
  /// @throws IllegalArgumentException if the commitment is invalid, or `maxRetries` is negative
  public SendOptions {
    checkCommitment(commitment);
    if (maxRetries < 0) {
      throw new IllegalArgumentException("maxRetries cannot be negative, got " + maxRetries);
    }
  }

  /// Creates options under which a transaction is resent for as long as it can land.
  public SendOptions(
      FanOut fanOut,
      boolean strictKeys,
      String commitment,
      boolean limitsNonceRetries,
      LeaderFilter leaderFilter) {
    this(fanOut, strictKeys, commitment, limitsNonceRetries, leaderFilter, SendRequest.ANY);
  }

  /// Creates options that allow every leader.
  public SendOptions(
      FanOut fanOut, boolean strictKeys, String commitment, boolean limitsNonceRetries) {
    this(fanOut, strictKeys, commitment, limitsNonceRetries, LeaderFilter.ALL);
  }

  /// Creates options under which a durable-nonce transaction is resent until its nonce is used.
  public SendOptions(FanOut fanOut, boolean strictKeys, String commitment) {
    this(fanOut, strictKeys, commitment, false);
  }

  public SendOptions withFanOut(FanOut newFanOut) {
    return new SendOptions(
        newFanOut, strictKeys, commitment, limitsNonceRetries, leaderFilter, maxRetries);
  }

  /// Returns a copy that sends only to the leaders that `filter` allows.
  public SendOptions withLeaderFilter(LeaderFilter filter) {
    return new SendOptions(fanOut, strictKeys, commitment, limitsNonceRetries, filter, maxRetries);
  }

  /// Returns a copy that resends a transaction at most `count` times; with 0, it is sent once.
  public SendOptions withMaxRetries(int count) {
    return new SendOptions(fanOut, strictKeys, commitment, limitsNonceRetries, leaderFilter, count);
  }

  /// Returns whether `reachedCommitment` is at least the commitment level that these options
  /// require; false for an empty string.
  public boolean isSatisfiedBy(String reachedCommitment) {
    return COMMITMENTS.indexOf(reachedCommitment) >= COMMITMENTS.indexOf(commitment);
  }

  static void checkCommitment(String commitment) {
    if (!COMMITMENTS.contains(commitment)) {
      throw new IllegalArgumentException(
          "invalid commitment '" + commitment + "'; use one of " + String.join(", ", COMMITMENTS));
    }
  }
}
