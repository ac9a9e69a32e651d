package org.vexor.masque.client;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.http.HttpVersion;

/// Holds the [ClientStatus] and notifies listeners of changes. It logs each change of phase or HTTP
/// version, except the change to [Phase#CLOSED]. Updates must run on the client's control event
/// loop; reads are thread-safe.
final class StatusPublisher {
  private static final System.Logger LOG = System.getLogger(StatusPublisher.class.getName());

  private final String proxyAuthority;
  private final HttpVersion preferredVersion;
  private final List<Consumer<ClientStatus>> listeners = new CopyOnWriteArrayList<>();

  /// The cause of each dialer's most recent failure, by dialer name.
  private final Map<String, String> dialFailures = new LinkedHashMap<>();

  private volatile ClientStatus status =
      new ClientStatus(Phase.CONNECTING, Optional.empty(), "", Instant.now());

  StatusPublisher(String proxyAuthority, HttpVersion preferredVersion) {
    this.proxyAuthority = proxyAuthority;
    this.preferredVersion = preferredVersion;
  }

  ClientStatus status() {
    return status;
  }

  void addListener(Consumer<ClientStatus> listener) {
    listeners.add(listener);
  }

  /// Records why a dialer failed, to explain a fallback to a less preferred HTTP version. If that
  /// fallback has already happened, updates its reason.
  void dialFailed(String dialerName, String cause) {
    dialFailures.put(dialerName, cause);
    status.version().filter(version -> version != preferredVersion).ifPresent(this::connected);
  }

  void connected(HttpVersion version) {
    if (version == preferredVersion) {
      dialFailures.clear();
      updateStatus(Phase.READY, Optional.of(version), "");
    } else {
      String cause =
          Optional.ofNullable(dialFailures.get(preferredVersion.label()))
              .map(reason -> preferredVersion.label() + ": " + reason)
              .orElse(preferredVersion.label() + ": no response yet");
      updateStatus(Phase.DEGRADED, Optional.of(version), cause);
    }
  }

  /// Sets why some payloads do not pass, or empty if all do. It makes a connection over the
  /// preferred version degraded.
  void setLimitation(String reason) {
    if (status.version().filter(preferredVersion::equals).isPresent()) {
      updateStatus(reason.isEmpty() ? Phase.READY : Phase.DEGRADED, status.version(), reason);
    }
  }

  void unreachable(String cause) {
    updateStatus(Phase.UNREACHABLE, Optional.empty(), cause);
  }

  void closed() {
    updateStatus(Phase.CLOSED, Optional.empty(), "");
  }

  private void updateStatus(Phase phase, Optional<HttpVersion> version, String reason) {
    ClientStatus oldValue = status;
    boolean isSamePhaseAndVersion = oldValue.phase() == phase && oldValue.version().equals(version);
    if (isSamePhaseAndVersion && oldValue.reason().equals(reason)) {
      return;
    }
    ClientStatus newValue =
        new ClientStatus(
            phase, version, reason, isSamePhaseAndVersion ? oldValue.since() : Instant.now());
    status = newValue;
    if (!isSamePhaseAndVersion && phase != Phase.CLOSED) {
      LOG.log(System.Logger.Level.INFO, () -> "proxy " + proxyAuthority + ": " + newValue);
    }
    listeners.forEach(listener -> Listeners.call(() -> listener.accept(newValue)));
  }
}
