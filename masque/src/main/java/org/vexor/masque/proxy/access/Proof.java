package org.vexor.masque.proxy.access;

import java.util.List;
import org.vexor.masque.http.FieldLines;
import org.vexor.quic.tls.PeerIdentity;

/// The credentials that a client presented, kept to authenticate it again after a reload. Contains
/// secrets; never print it.
public final class Proof {
  private final FieldLines credentials;
  private final PeerIdentity peer;

  /// @param fields the request's fields, of which only the credentials are kept
  /// @param peer the client's TLS identity
  public Proof(FieldLines fields, PeerIdentity peer) {
    FieldLines kept = FieldLines.EMPTY;
    for (String name : AccessList.FIELDS) {
      List<String> values = fields.values(name);
      for (String value : values) {
        kept = kept.with(name, value);
      }
    }
    this.credentials = kept;
    this.peer = peer;
  }

  /// Whether this list still admits the client.
  public boolean holds(AccessList now) {
    return now.judge(credentials, peer) instanceof AccessDecision.Granted;
  }
}
