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
import org.vexor.masque.proxy.access.Proof;

/// Enforces the total and per-client tunnel quotas. Thread-safe; it locks, but only when a tunnel
/// opens or closes.
public final class TunnelLedger {
  private static final int IPV6_NETWORK_BYTES = 8;

  private final Map<String, ClientState> clientStates = new HashMap<>();
  private final Set<Place> places = new HashSet<>();

  /// Buckets of clients without tunnels, oldest first, so that reconnecting does not refill them.
  private final SequencedMap<String, Allowance> refilling = new LinkedHashMap<>();

  private ProxyLimits limits;
  private int tunnels;

  private static final class ClientState {
    private final Allowance allowance;
    private int tunnels;

    private ClientState(Allowance allowance) {
      this.allowance = allowance;
    }
  }

  public TunnelLedger(ProxyLimits limits) {
    this.limits = limits;
  }

  /// The result of requesting a tunnel.
  public sealed interface Outcome {
    /// The tunnel is within the quotas.
    record Admitted(Place place) implements Outcome {}

    /// The proxy's limit is reached.
    record Full() implements Outcome {}

    /// The client's limit is reached.
    record ClientFull() implements Outcome {}
  }

  /// The key for a client's quota: its name, or else its IPv4 address or IPv6 /64.
  ///
  /// @param name empty without authentication
  public static String client(String name, InetAddress address) {
    if (!name.isEmpty()) {
      return "user " + name;
    }
    byte[] bytes = address.getAddress();
    return bytes.length > IPV6_NETWORK_BYTES
        ? "net " + HexFormat.of().formatHex(Arrays.copyOf(bytes, IPV6_NETWORK_BYTES))
        : "address " + address.getHostAddress();
  }

  /// Applies new limits. Rate limits affect open tunnels too; quotas only new ones.
  public synchronized void limits(ProxyLimits changed) {
    limits = changed;
    clientStates
        .values()
        .forEach(
            each ->
                each.allowance.setRates(changed.datagramsPerSecond(), changed.bytesPerSecond()));
  }

  public synchronized Outcome open(String client) {
    return open(client, Optional.empty());
  }

  /// Requests a tunnel for an authenticated client.
  ///
  /// @param proof its credentials, which [#revoke] checks again
  public synchronized Outcome open(String client, Proof proof) {
    return open(client, Optional.of(proof));
  }

  private Outcome open(String client, Optional<Proof> proof) {
    if (tunnels >= limits.tunnels()) {
      return new Outcome.Full();
    }
    ClientState state = clientStates.get(client);
    if (state == null) {
      state = new ClientState(allowance(client));
    } else if (state.tunnels >= limits.tunnelsPerClient()) {
      return new Outcome.ClientFull();
    }
    clientStates.put(client, state);
    state.tunnels++;
    tunnels++;
    var place = new Place(client, state, proof);
    places.add(place);
    return new Outcome.Admitted(place);
  }

  /// Ends the tunnels whose credentials fail the check.
  ///
  /// @return their number for each client
  public Map<String, Integer> revoke(Predicate<Proof> holds) {
    Set<Place> open;
    synchronized (this) {
      open = Set.copyOf(places);
    }
    var revoked = new TreeMap<String, Integer>();
    for (Place place : open) {
      if (!place.proof.map(holds::test).orElse(true)) {
        revoked.merge(place.client, 1, Integer::sum);
        place.revoke();
      } else {
        place.onReload.run();
      }
    }
    return revoked;
  }

  private Allowance allowance(String client) {
    Allowance allowance =
        Objects.requireNonNullElseGet(refilling.remove(client), () -> new Allowance(0, 0));
    allowance.setRates(limits.datagramsPerSecond(), limits.bytesPerSecond());
    return allowance;
  }

  private void retain(String client, Allowance allowance) {
    refilling.put(client, allowance);
    long nowNs = System.nanoTime();
    while (!refilling.isEmpty()
        && (refilling.size() > limits.tunnels()
            || refilling.firstEntry().getValue().isFull(nowNs))) {
      var _ = refilling.pollFirstEntry();
    }
  }

  /// Tunnels that are open or being opened.
  public synchronized int tunnels() {
    return tunnels;
  }

  /// Clients that have a tunnel.
  public synchronized int clients() {
    return clientStates.size();
  }

  /// The permit for one tunnel. Closing it releases the quota.
  public final class Place implements AutoCloseable {
    private final String client;
    private final ClientState state;
    private final Optional<Proof> proof;
    private Optional<Runnable> end = Optional.empty();
    private boolean revoked;
    private boolean released;
    private volatile Runnable onReload = () -> {};

    private Place(String client, ClientState state, Optional<Proof> proof) {
      this.client = client;
      this.state = state;
      this.proof = proof;
    }

    /// Sets the task that ends the tunnel if its credentials are revoked. It runs at most once, on
    /// any thread.
    public void endBy(Runnable task) {
      synchronized (TunnelLedger.this) {
        if (!revoked) {
          end = Optional.of(task);
          return;
        }
      }
      task.run();
    }

    /// Sets the task that runs, on any thread, after each reload that does not revoke the tunnel.
    public void onReload(Runnable task) {
      onReload = task;
    }

    /// Whether the client's credentials were revoked.
    public boolean isRevoked() {
      synchronized (TunnelLedger.this) {
        return revoked;
      }
    }

    private void revoke() {
      Optional<Runnable> task;
      synchronized (TunnelLedger.this) {
        task = revoked || released ? Optional.empty() : end;
        revoked = true;
      }
      task.ifPresent(Runnable::run);
    }

    public Allowance allowance() {
      return state.allowance;
    }

    /// Releases the quota. Idempotent.
    @Override
    public void close() {
      synchronized (TunnelLedger.this) {
        if (!released) {
          released = true;
          places.remove(this);
          tunnels--;
          state.tunnels--;
          if (state.tunnels == 0) {
            clientStates.remove(client, state);
            retain(client, state.allowance);
          }
        }
      }
    }
  }
}
