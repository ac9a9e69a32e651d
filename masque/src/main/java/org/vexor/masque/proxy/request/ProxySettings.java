package org.vexor.masque.proxy.request;

import java.util.List;
import java.util.Set;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.uri.UriTemplate;

/// The settings that can be reloaded. Immutable. Credentials, access control and rate limits also
/// apply to open tunnels.
///
/// @param templates the CONNECT-UDP templates; their hosts are ignored
/// @param transports the enabled tunnel types
/// @param logTargets whether the access log includes targets
public record ProxySettings(
    List<UriTemplate> templates,
    Set<Wanted.Transport> transports,
    AccessList access,
    AddressPolicy policy,
    ProxyLimits limits,
    boolean logTargets) {
  public ProxySettings {
    templates = List.copyOf(templates);
    transports = Set.copyOf(transports);
    if (templates.isEmpty()) {
      throw new IllegalArgumentException("a proxy needs a URI template");
    }
    if (transports.isEmpty()) {
      throw new IllegalArgumentException("the proxy must enable UDP tunnels, TCP tunnels or both");
    }
  }
}
