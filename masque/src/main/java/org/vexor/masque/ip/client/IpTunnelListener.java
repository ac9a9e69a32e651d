package org.vexor.masque.ip.client;

/// Observes an [IpTunnel]. Called on event loops; must not block.
public interface IpTunnelListener {
  /// Called when the tunnel is up, and whenever its configuration changes.
  void configured(IpConfiguration configuration);

  /// Called when the tunnel is down; it will be retried.
  ///
  /// @param reason a human-readable reason
  void lost(String reason);
}
