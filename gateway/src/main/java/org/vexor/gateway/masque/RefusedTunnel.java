package org.vexor.gateway.masque;

import java.util.Optional;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.uri.UdpTarget;

/// The last tunnel that the proxy refused, until one opens that shows that it no longer would. Any
/// thread.
public final class RefusedTunnel {
  private Optional<Refusal> last = Optional.empty();

  /// What it said.
  ///
  /// @param aboutUs whether it would refuse each other tunnel too
  record Refusal(UdpTarget target, String reason, boolean aboutUs) {}

  /// Takes note of what became of a tunnel.
  public synchronized void state(UdpTarget target, TunnelState state) {
    switch (state) {
      case TunnelState.Refused refused ->
          last =
              Optional.of(
                  new Refusal(
                      target,
                      refused.reason(),
                      RefusalMeaning.of(refused.status(), refused.proxyStatus())
                          == RefusalMeaning.ABOUT_US));
      case TunnelState.Open _ ->
          last = last.filter(each -> !each.aboutUs() && !each.target().equals(target));
      case TunnelState.Opening _, TunnelState.Lost _, TunnelState.Closed _ -> {
        // Say nothing of whether the proxy wants it.
      }
    }
  }

  synchronized Optional<Refusal> last() {
    return last;
  }
}
