package org.vexor.gateway.masque;

import java.util.Optional;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.uri.UdpTarget;

/// Remembers the proxy's last refusal of a tunnel, until an opened tunnel shows that it no longer
/// applies. Thread-safe.
public final class RefusalTracker {
  private Optional<Refusal> last = Optional.empty();

  /// A refusal.
  ///
  /// @param affectsAll whether the credentials were rejected, which affects all tunnels
  record Refusal(UdpTarget target, String reason, boolean affectsAll) {}

  /// Records a tunnel's new state.
  public synchronized void state(UdpTarget target, TunnelState state) {
    switch (state) {
      case TunnelState.Refused refused ->
          last =
              Optional.of(
                  new Refusal(
                      target,
                      refused.reason(),
                      RefusalCause.of(refused.status(), refused.proxyStatus())
                          == RefusalCause.CREDENTIALS));
      case TunnelState.Open _ ->
          last = last.filter(each -> !each.affectsAll() && !each.target().equals(target));
      case TunnelState.Opening _, TunnelState.Lost _, TunnelState.Closed _ -> {
        // These states contain no response of the proxy.
      }
    }
  }

  synchronized Optional<Refusal> last() {
    return last;
  }
}
