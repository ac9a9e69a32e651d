package org.vexor.masque.proxy.access;

import java.util.List;
import org.vexor.masque.http.FieldLines;
import org.vexor.quic.tls.PeerIdentity;

/// The credentials that a client presented with a request. They are kept so that the client can be
/// authenticated again when the access list is reloaded. Contains secrets, and must never be
/// logged.
public final class PresentedCredentials {
  private final FieldLines credentials;
  private final PeerIdentity peer;

  /// Captures the credentials of a request.
  ///
  /// @param fields the request's header fields, of which only the authorization fields are kept
  /// @param peer the client's TLS identity
  public PresentedCredentials(FieldLines fields, PeerIdentity peer) {
    FieldLines authorizationFields = FieldLines.EMPTY;
    for (String name : AccessList.FIELDS) {
      List<String> values = fields.values(name);
      for (String value : values) {
        authorizationFields = authorizationFields.with(name, value);
      }
    }
    this.credentials = authorizationFields;
    this.peer = peer;
  }

  /// Returns whether the given access list accepts these credentials.
  public boolean isAcceptedBy(AccessList accessList) {
    return accessList.authenticate(credentials, peer) instanceof AccessDecision.Granted;
  }
}
