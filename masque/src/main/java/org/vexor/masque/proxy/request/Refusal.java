package org.vexor.masque.proxy.request;

import java.util.Optional;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.ResponseHead;

/// The error response to a request.
///
/// @param details a human-readable explanation for the client; may be empty
/// @param rcode the DNS response code, for a DNS error
public record Refusal(RefusalReason reason, String details, Optional<String> rcode) {
  private static final String CHALLENGE = "Basic realm=\"proxy\", charset=\"UTF-8\"";

  public static Refusal of(RefusalReason reason, String details) {
    return new Refusal(reason, details, Optional.empty());
  }

  /// Converts an upstream proxy's error response into the refusal for this proxy's client. An
  /// upstream 407 becomes an internal error, because it concerns this proxy's credentials and not
  /// the client's.
  public static Refusal of(ResponseHead upstream) {
    for (ProxyStatus member : upstream.proxyStatus()) {
      Optional<ProxyError> error = member.error().flatMap(ProxyError::of);
      for (RefusalReason reason : RefusalReason.values()) {
        boolean isSameError = error.equals(Optional.of(reason.error()));
        if (isSameError
            && reason.status() == upstream.status()
            && !isAuthenticationFailure(upstream)) {
          return new Refusal(reason, member.details().orElse(""), member.rcode());
        }
      }
    }
    return isAuthenticationFailure(upstream)
        ? of(RefusalReason.INTERNAL, "authentication with the upstream proxy failed")
        : of(RefusalReason.UNROUTABLE, "the upstream proxy responded with " + upstream.status());
  }

  private static boolean isAuthenticationFailure(ResponseHead upstream) {
    return upstream.status() == RefusalReason.CREDENTIALS_WRONG.status();
  }

  /// Builds the response.
  ///
  /// @param proxy the proxy's name in `Proxy-Status`
  public ResponseHead response(String proxy) {
    ProxyStatus status = ProxyStatus.failure(proxy, reason.error(), details);
    FieldLines fields =
        FieldLines.EMPTY.with(
            ProxyStatus.NAME, rcode.map(status::withRcode).orElse(status).format());
    fields =
        switch (reason) {
          case CREDENTIALS_MISSING, CREDENTIALS_WRONG ->
              fields
                  .with("proxy-authenticate", CHALLENGE)
                  .with("proxy-authenticate", "Bearer realm=\"proxy\"");
          case METHOD -> fields.with("allow", "CONNECT");
          default -> fields;
        };
    return new ResponseHead(reason.status(), fields.with("content-length", "0"));
  }
}
