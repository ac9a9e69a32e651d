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
  private static final String BASIC_CHALLENGE = "Basic realm=\"proxy\", charset=\"UTF-8\"";

  public static Refusal of(RefusalReason reason, String details) {
    return new Refusal(reason, details, Optional.empty());
  }

  /// Converts an upstream proxy's error response into the refusal for this proxy's client. An
  /// upstream 407 becomes an internal error, because it concerns this proxy's credentials and not
  /// the client's.
  public static Refusal of(ResponseHead upstreamResponse) {
    for (ProxyStatus proxyStatus : upstreamResponse.proxyStatus()) {
      Optional<ProxyError> error = proxyStatus.error().flatMap(ProxyError::of);
      for (RefusalReason reason : RefusalReason.values()) {
        boolean isSameError = error.equals(Optional.of(reason.error()));
        if (isSameError
            && reason.status() == upstreamResponse.status()
            && !isAuthenticationFailure(upstreamResponse)) {
          return new Refusal(reason, proxyStatus.details().orElse(""), proxyStatus.rcode());
        }
      }
    }
    return isAuthenticationFailure(upstreamResponse)
        ? of(RefusalReason.INTERNAL, "authentication with the upstream proxy failed")
        : of(
            RefusalReason.UNROUTABLE,
            "the upstream proxy responded with " + upstreamResponse.status());
  }

  private static boolean isAuthenticationFailure(ResponseHead upstreamResponse) {
    return upstreamResponse.status() == RefusalReason.CREDENTIALS_WRONG.status();
  }

  /// Builds the response.
  ///
  /// @param proxyName the proxy's name in `Proxy-Status`
  public ResponseHead response(String proxyName) {
    ProxyStatus status = ProxyStatus.failure(proxyName, reason.error(), details);
    FieldLines fields =
        FieldLines.EMPTY.with(
            ProxyStatus.NAME, rcode.map(status::withRcode).orElse(status).format());
    fields =
        switch (reason) {
          case CREDENTIALS_MISSING, CREDENTIALS_WRONG ->
              fields
                  .with("proxy-authenticate", BASIC_CHALLENGE)
                  .with("proxy-authenticate", "Bearer realm=\"proxy\"");
          case METHOD -> fields.with("allow", "CONNECT");
          default -> fields;
        };
    return new ResponseHead(reason.status(), fields.with("content-length", "0"));
  }
}
