package org.vexor.solana.rpc;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;

/// Creates clients that share one rate limit and one `Retry-After` pause per URL, because a server
/// counts all requests from an IP address together. Each client is closed on its own. Thread-safe.
@API(status = API.Status.STABLE)
public final class RpcClients {
  /// What the clients share about one URL.
  ///
  /// @param lag describes how far the node is behind another one; null if it is not
  /// @param isFailing whether the latest call failed, not counting those for the clients of a proxy
  record Target(
      RpcUrl url,
      RateLimiter limiter,
      Optional<Hash> genesis,
      InstantSource clock,
      AtomicReference<@Nullable String> lag,
      AtomicBoolean isFailing) {}

  private final List<Target> targets;
  private final Duration timeout;

  /// @param urls at least one, in order of preference
  /// @param timeout for a whole call to one URL, from connecting to the last byte of the response
  /// @param genesis if present, a URL is used only after it has reported this genesis hash
  /// @param clock the wall clock, for [RpcClient#clockOffset]
  public RpcClients(
      List<RpcUrl> urls, Duration timeout, Optional<Hash> genesis, InstantSource clock) {
    if (urls.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one RPC URL");
    }
    this.timeout = timeout;
    targets =
        urls.stream()
            .map(
                url ->
                    new Target(
                        url,
                        new RateLimiter(url.isPublicEndpoint(), System::nanoTime),
                        genesis,
                        clock,
                        new AtomicReference<>(),
                        new AtomicBoolean()))
            .toList();
  }

  /// A new client, which the caller closes.
  public RpcClient open() {
    return new RpcClient(this, RateLimiter.Caller.ORDINARY);
  }

  /// A new client that may use a share of the rate limit that other clients cannot exhaust.
  public RpcClient openWithPriority() {
    return new RpcClient(this, RateLimiter.Caller.PRIORITY);
  }

  List<Target> targets() {
    return targets;
  }

  Duration timeout() {
    return timeout;
  }
}
