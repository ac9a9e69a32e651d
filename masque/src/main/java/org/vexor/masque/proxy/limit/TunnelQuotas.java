package org.vexor.masque.proxy.limit;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.vexor.masque.proxy.access.PresentedCredentials;

/// Enforces the total and per-client limits on the number of tunnels. Each admitted tunnel holds a
/// permit, called a [Place]. Thread-safe; the lock is not taken per datagram.
public final class TunnelQuotas {
  private static final int IPV6_PREFIX_BYTES = 8;

  private final Map<String, ClientState> clientStates = new HashMap<>();
  private final Set<Place> permits = new HashSet<>();

  /// The rate limit state of clients whose last tunnel has closed, oldest first. An entry is kept
  /// until its token buckets have refilled, so that a client cannot reset its rate limit by
  /// reconnecting. The map holds at most as many entries as the total tunnel limit.
  private final SequencedMap<String, ClientRateLimiter> retainedRateLimiters =
      new LinkedHashMap<>();

  private ProxyLimits limits;
  private int tunnels;

  private static final class ClientState {
    private final ClientRateLimiter rateLimiter;
    private int tunnels;

    private ClientState(ClientRateLimiter rateLimiter) {
      this.rateLimiter = rateLimiter;
    }
  }

  public TunnelQuotas(ProxyLimits limits) {
    this.limits = limits;
  }

  /// The result of requesting a tunnel.
  public sealed interface Outcome {
    /// The tunnel is within the quotas.
    ///
    /// @param permit the tunnel's permit, which must be closed when the tunnel ends
    record Admitted(Place permit) implements Outcome {}

    /// The proxy's total tunnel limit is reached.
    record Full() implements Outcome {}

    /// The per-client tunnel limit is reached.
    record ClientFull() implements Outcome {}
  }

  /// Returns the key that identifies a client for quotas: its authenticated name or, without one,
  /// its IPv4 address or IPv6 /64 prefix.
  ///
  /// @param name the authenticated name; empty without authentication
  public static String client(String name, InetAddress address) {
    if (!name.isEmpty()) {
      return "user " + name;
    }
    byte[] bytes = address.getAddress();
    return bytes.length > IPV6_PREFIX_BYTES
        ? "net " + HexFormat.of().formatHex(Arrays.copyOf(bytes, IPV6_PREFIX_BYTES))
        : "address " + address.getHostAddress();
  }

  /// Applies new limits. The rate limits also apply to open tunnels, while the tunnel quotas apply
  /// only to new tunnels.
  public synchronized void limits(ProxyLimits newLimits) {
    limits = newLimits;
    clientStates
        .values()
        .forEach(
            each ->
                each.rateLimiter.setRates(
                    newLimits.datagramsPerSecond(), newLimits.bytesPerSecond()));
  }

  /// Requests a permit for a tunnel that has no credentials, and so cannot be revoked.
  ///
  /// @param client the key from [#client]
  public synchronized Outcome open(String client) {
    return open(client, Optional.empty());
  }

  /// Requests a permit for a tunnel of an authenticated client.
  ///
  /// @param client the key from [#client]
  /// @param proof the client's credentials, which [#revoke] checks again
  public synchronized Outcome open(String client, PresentedCredentials proof) {
    return open(client, Optional.of(proof));
  }

  private Outcome open(String client, Optional<PresentedCredentials> proof) {
    if (tunnels >= limits.tunnels()) {
      return new Outcome.Full();
    }
    ClientState state = clientStates.get(client);
    if (state == null) {
      state = new ClientState(rateLimiter(client));
    } else if (state.tunnels >= limits.tunnelsPerClient()) {
      return new Outcome.ClientFull();
    }
    clientStates.put(client, state);
    state.tunnels++;
    tunnels++;
    var permit = new Place(client, state, proof);
    permits.add(permit);
    return new Outcome.Admitted(permit);
  }

  /// Ends the tunnels whose credentials fail the given check, and runs the [Place#onReload] task of
  /// all others.
  ///
  /// @return the number of ended tunnels for each affected client, by the key from [#client]
  public Map<String, Integer> revoke(Predicate<PresentedCredentials> isStillValid) {
    Set<Place> openPermits;
    synchronized (this) {
      openPermits = Set.copyOf(permits);
    }
    var revoked = new TreeMap<String, Integer>();
    for (Place permit : openPermits) {
      if (!permit.proof.map(isStillValid::test).orElse(true)) {
        revoked.merge(permit.client, 1, Integer::sum);
        permit.revoke();
      } else {
        permit.onReload.run();
      }
    }
    return revoked;
  }

  /// Returns the rate limit for a client without open tunnels, reusing its retained state if there
  /// is one.
  private ClientRateLimiter rateLimiter(String client) {
    ClientRateLimiter rateLimiter =
        Objects.requireNonNullElseGet(
            retainedRateLimiters.remove(client), () -> new ClientRateLimiter(0, 0));
    rateLimiter.setRates(limits.datagramsPerSecond(), limits.bytesPerSecond());
    return rateLimiter;
  }

  private void retainRateLimiter(String client, ClientRateLimiter rateLimiter) {
    retainedRateLimiters.put(client, rateLimiter);
    long nowNs = System.nanoTime();
    while (!retainedRateLimiters.isEmpty()
        && (retainedRateLimiters.size() > limits.tunnels()
            || retainedRateLimiters.firstEntry().getValue().isFull(nowNs))) {
      var _ = retainedRateLimiters.pollFirstEntry();
    }
  }

  /// Returns the number of tunnels that are open or being opened.
  public synchronized int tunnels() {
    return tunnels;
  }

  /// Returns the number of clients that have at least one tunnel.
  public synchronized int clients() {
    return clientStates.size();
  }

  /// The permit for one tunnel. Closing it releases the quota.
  public final class Place implements AutoCloseable {
    private final String client;
    private final ClientState state;
    private final Optional<PresentedCredentials> proof;
    private Optional<Runnable> onRevoked = Optional.empty();
    private boolean revoked;
    private boolean released;
    private volatile Runnable onReload = () -> {};

    private Place(String client, ClientState state, Optional<PresentedCredentials> proof) {
      this.client = client;
      this.state = state;
      this.proof = proof;
    }

    /// Sets the task that ends the tunnel if its credentials are revoked. The task runs at most
    /// once, on any thread. It runs immediately if the credentials are already revoked.
    public void onRevocation(Runnable task) {
      synchronized (TunnelQuotas.this) {
        if (!revoked) {
          onRevoked = Optional.of(task);
          return;
        }
      }
      task.run();
    }

    /// Sets the task that runs after each reload of the settings that does not revoke this tunnel's
    /// credentials. It may run on any thread.
    public void onReload(Runnable task) {
      onReload = task;
    }

    /// Whether the client's credentials were revoked.
    public boolean isRevoked() {
      synchronized (TunnelQuotas.this) {
        return revoked;
      }
    }

    private void revoke() {
      Optional<Runnable> task;
      synchronized (TunnelQuotas.this) {
        task = revoked || released ? Optional.empty() : onRevoked;
        revoked = true;
      }
      task.ifPresent(Runnable::run);
    }

    /// Returns the client's key, from [TunnelQuotas#client].
    public String client() {
      return client;
    }

    /// Returns the rate limit that all tunnels of this client share.
    public ClientRateLimiter rateLimiter() {
      return state.rateLimiter;
    }

    /// Releases the quota. Idempotent.
    @Override
    public void close() {
      synchronized (TunnelQuotas.this) {
        if (!released) {
          released = true;
          permits.remove(this);
          tunnels--;
          state.tunnels--;
          if (state.tunnels == 0) {
            clientStates.remove(client, state);
            retainRateLimiter(client, state.rateLimiter);
          }
        }
      }
    }
  }
}
