package org.vexor.serve.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.vexor.solana.rpc.RpcException;

/// A commercial RPC provider in front of a simulated chain. Thread-safe.
final class Provider {
  /// Longer than a blockhash's lifetime plus the lag at which Agave calls itself unhealthy.
  static final int FAR_BEHIND_SLOTS = 400;

  /// What is left of a plan of ten calls a second beside the user's own calls.
  private static final long NS_PER_CALL = 250_000_000;

  private static final int BURST_CALLS = 10;
  private static final int MAX_KEYS = 1;
  private static final int MAX_SIGNATURES = 5;
  private static final int MAX_SEARCHED_SIGNATURES = 16;
  private static final Set<String> OPTIONAL_METHODS =
      Set.of("getBalance", "getBlockTime", "getHealth", "isBlockhashValid");

  /// The ways in which a provider differs from a node of one's own.
  enum Limit {
    RATE,

    /// `getMultipleAccounts` and `getSignatureStatuses` take few keys.
    KEYS,

    /// A search of the history for many signatures times out.
    SLOW_HISTORY,
    NO_HISTORY,

    /// The history has holes and storage errors, for which a search returns null.
    BROKEN_HISTORY,
    MISSING_METHODS,

    /// The node is [#FAR_BEHIND_SLOTS] behind, and its `getHealth` says `ok`.
    FAR_BEHIND
  }

  /// The node behind the provider.
  @FunctionalInterface
  interface Node {
    JsonNode call(String method, JsonNode params, long lagSlots) throws RpcException;
  }

  private final Node node;
  private final Predicate<Limit> isActive;
  private final LongSupplier clockNs;
  private final SplittableRandom random = new SplittableRandom(1);

  /// When the rate limit's bucket is full again.
  private long refilledNs;

  Provider(Node node, Predicate<Limit> isActive, LongSupplier clockNs) {
    this.node = node;
    this.isActive = isActive;
    this.clockNs = clockNs;
  }

  /// Agave keeps the statuses of 300 blocks, and other servers as few as 32. No client can find
  /// what is missing from both those and the history.
  static int statusCacheBlocks(long seed, Set<Limit> limits) {
    return limits.contains(Limit.NO_HISTORY) || limits.contains(Limit.BROKEN_HISTORY)
        ? 300
        : new SplittableRandom(-seed).nextInt(32, 301);
  }

  JsonNode call(String method, JsonNode params) throws RpcException {
    boolean searchesHistory = params.path(1).path("searchTransactionHistory").asBoolean();
    int size = params.path(0).size();
    if (isActive.test(Limit.RATE) && !tryAcquire()) {
      throw new RpcException("rate limited (HTTP status 429)", RpcException.NO_RESPONSE);
    }
    if (isActive.test(Limit.MISSING_METHODS) && OPTIONAL_METHODS.contains(method)) {
      throw new RpcException("Method not found", RpcException.METHOD_NOT_FOUND);
    }
    if (isActive.test(Limit.KEYS) && method.equals("getMultipleAccounts") && size > MAX_KEYS) {
      throw new RpcException("too many accounts for this plan", -32602);
    }
    if (isActive.test(Limit.KEYS)
        && method.equals("getSignatureStatuses")
        && size > MAX_SIGNATURES) {
      throw new RpcException("too many signatures for this plan", -32602);
    }
    if (isActive.test(Limit.NO_HISTORY) && searchesHistory) {
      throw new RpcException("Transaction history is not available from this node", -32011);
    }
    if (isActive.test(Limit.SLOW_HISTORY) && searchesHistory && size > MAX_SEARCHED_SIGNATURES) {
      throw new RpcException("response timeout", RpcException.NO_RESPONSE);
    }
    if (isActive.test(Limit.BROKEN_HISTORY) && searchesHistory && random.nextInt(4) > 0) {
      return node.call(method, JsonNodeFactory.instance.arrayNode().add(params.get(0)), lagSlots());
    }
    return method.equals("getHealth")
        ? TextNode.valueOf("ok")
        : node.call(method, params, lagSlots());
  }

  long lagSlots() {
    return isActive.test(Limit.FAR_BEHIND) ? FAR_BEHIND_SLOTS : 0;
  }

  private synchronized boolean tryAcquire() {
    long nowNs = clockNs.getAsLong();
    // The user's calls arrive at random, so the first caller of each step has no certain advantage.
    if (refilledNs - nowNs >= random.nextInt(BURST_CALLS / 2, BURST_CALLS + 1) * NS_PER_CALL) {
      return false;
    }
    refilledNs = Math.max(refilledNs, nowNs) + NS_PER_CALL;
    return true;
  }
}
