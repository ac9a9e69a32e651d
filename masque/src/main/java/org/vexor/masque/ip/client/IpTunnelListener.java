package org.vexor.masque.ip.client;

/// Receives the state changes of an [IpTunnel]. The methods are called on event loops, and must not
/// block.
public interface IpTunnelListener {
  /// Called when the tunnel is up, and whenever its configuration changes.
  void configured(IpConfiguration configuration);

  /// Called when the tunnel has closed or could not be opened. The [IpTunnel] then tries to
  /// reconnect.
  ///
  /// @param reason a human-readable reason
  void lost(String reason);
}
