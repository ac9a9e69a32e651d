package org.vexor.masque.http;

import java.util.Optional;
import java.util.UUID;

/// The header field `Vexor-Tunnel-Id`: a random value that a client repeats in every CONNECT-IP
/// request of one tunnel. Vexor's proxy transfers the addresses of the earlier request to the new
/// one, even if the earlier stream's reset has not arrived. Other proxies ignore the field.
public record TunnelId(String value) {
  private static final String FIELD = "vexor-tunnel-id";

  public static TunnelId random() {
    return new TunnelId('"' + UUID.randomUUID().toString() + '"');
  }

  /// Returns the ID in a request's header fields, if there is one.
  public static Optional<TunnelId> of(FieldLines fields) {
    return fields.single(FIELD).map(TunnelId::new);
  }

  public FieldLines addTo(FieldLines fields) {
    return fields.with(FIELD, value);
  }
}
