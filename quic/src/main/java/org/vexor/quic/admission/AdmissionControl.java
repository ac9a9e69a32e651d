package org.vexor.quic.admission;

import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// Counts a server's handshakes and connections, and enforces its [ConnectionLimits]. Thread-safe.
/// A single lock is fast enough, because it is taken only a few times per connection.
public final class AdmissionControl {
  private final ConnectionLimits limits;
  private final Map<ClientNetwork, Load> loads = new HashMap<>();
  private final Load total = new Load();
  private final Map<AdmissionOutcome, LongAdder> outcomes = new EnumMap<>(AdmissionOutcome.class);

  private final ArrivalRates rates;

  /// @param clockNs a monotonic clock, for the rate limits
  public AdmissionControl(ConnectionLimits limits, LongSupplier clockNs) {
    this.limits = limits;
    this.rates = new ArrivalRates(limits, clockNs);
    for (AdmissionOutcome outcome : AdmissionOutcome.values()) {
      outcomes.put(outcome, new LongAdder());
    }
  }

  public ConnectionLimits limits() {
    return limits;
  }

  /// Returns the number of handshakes in progress.
  public synchronized int handshakes() {
    return total.handshakes;
  }

  /// Returns the number of established connections.
  public synchronized int connections() {
    return total.connections;
  }

  /// Returns how often an outcome has occurred.
  public long count(AdmissionOutcome outcome) {
    return outcome(outcome).sum();
  }

  void add(AdmissionOutcome outcome) {
    outcome(outcome).increment();
  }

  @SuppressWarnings("NullAway") // The constructor creates a counter for every outcome.
  private LongAdder outcome(AdmissionOutcome outcome) {
    return outcomes.get(outcome);
  }

  /// Returns whether at least half of the handshake limit is in use. New clients must then validate
  /// their address with a Retry.
  synchronized boolean underLoad() {
    return total.handshakes >= limits.handshakes() / 2;
  }

  /// Returns the limit that a new connection from `client` would exceed, if any.
  synchronized Optional<AdmissionOutcome> refusal(InetAddress client) {
    var network = ClientNetwork.of(client);
    Load ofClient = loads.getOrDefault(network, Load.NONE);
    if (!rates.allow(network)) {
      return Optional.of(AdmissionOutcome.TOO_OFTEN);
    }
    if (total.connections >= limits.connections()) {
      return Optional.of(AdmissionOutcome.TOO_MANY_CONNECTIONS);
    }
    if (ofClient.connections >= limits.connectionsPerAddress()) {
      return Optional.of(AdmissionOutcome.TOO_MANY_CONNECTIONS_OF_ADDRESS);
    }
    if (total.handshakes >= limits.handshakes()) {
      return Optional.of(AdmissionOutcome.TOO_MANY_HANDSHAKES);
    }
    return ofClient.handshakes >= limits.handshakesPerAddress()
        ? Optional.of(AdmissionOutcome.TOO_MANY_HANDSHAKES_OF_ADDRESS)
        : Optional.empty();
  }

  /// Starts counting a handshake for `client` and returns its ticket, or returns empty if that
  /// would exceed a limit.
  synchronized Optional<Ticket> admit(InetAddress client) {
    if (refusal(client).isPresent()) {
      return Optional.empty();
    }
    var network = ClientNetwork.of(client);
    rates.add(network);
    total.handshakes++;
    loads.computeIfAbsent(network, _ -> new Load()).handshakes++;
    add(AdmissionOutcome.ADMITTED);
    return Optional.of(new Ticket(network));
  }

  /// The numbers of handshakes and connections of one client network, or of all clients.
  private static final class Load {
    private static final Load NONE = new Load();

    private int handshakes;
    private int connections;
  }

  /// The reservation that counts one connection against the limits, from its first Initial packet
  /// until it closes. Thread-safe.
  public final class Ticket {
    private final ClientNetwork network;
    private boolean established;
    private boolean released;

    private Ticket(ClientNetwork network) {
      this.network = network;
    }

    /// Counts the ticket as an established connection instead of a handshake.
    ///
    /// @return false if a connection limit was reached during the handshake, or the ticket was
    ///   released; the caller must then close the connection
    public boolean establish() {
      synchronized (AdmissionControl.this) {
        if (established || released) {
          return established;
        }
        Load ofClient = load();
        if (total.connections >= limits.connections()
            || ofClient.connections >= limits.connectionsPerAddress()) {
          add(
              ofClient.connections >= limits.connectionsPerAddress()
                  ? AdmissionOutcome.TOO_MANY_CONNECTIONS_OF_ADDRESS
                  : AdmissionOutcome.TOO_MANY_CONNECTIONS);
          return false;
        }
        established = true;
        total.handshakes--;
        ofClient.handshakes--;
        total.connections++;
        ofClient.connections++;
        add(AdmissionOutcome.ESTABLISHED);
        return true;
      }
    }

    /// Releases the ticket when the connection closes or fails. Idempotent.
    public void giveBack() {
      giveBack(AdmissionOutcome.HANDSHAKE_FAILED);
    }

    /// Releases the ticket after a handshake timeout.
    public void giveBackTimedOut() {
      giveBack(AdmissionOutcome.HANDSHAKE_TIMED_OUT);
    }

    private void giveBack(AdmissionOutcome ifUnfinished) {
      synchronized (AdmissionControl.this) {
        if (released) {
          return;
        }
        released = true;
        Load ofClient = load();
        if (established) {
          total.connections--;
          ofClient.connections--;
        } else {
          total.handshakes--;
          ofClient.handshakes--;
          add(ifUnfinished);
        }
        if (ofClient.handshakes == 0 && ofClient.connections == 0) {
          loads.remove(network);
        }
      }
    }

    private Load load() {
      return loads.computeIfAbsent(network, _ -> new Load());
    }
  }
}
