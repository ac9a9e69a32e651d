package org.vexor.gateway.masque;

import java.util.List;
import java.util.Optional;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;

/// The cause of a proxy's refusal of a tunnel.
public enum RefusalCause {
  /// The client's credentials are missing or rejected.
  CREDENTIALS,
  /// The destination is prohibited or unroutable.
  DESTINATION,
  /// Any other cause.
  OTHER;

  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int PROXY_AUTHENTICATION_REQUIRED = 407;

  /// Whether `status` demands authentication.
  static boolean isAuthentication(int status) {
    return status == UNAUTHORIZED || status == PROXY_AUTHENTICATION_REQUIRED;
  }

  /// Classifies a response by its status and its `Proxy-Status` members.
  public static RefusalCause of(int status, List<ProxyStatus> proxyStatus) {
    boolean isDestination =
        proxyStatus.stream()
            .map(ProxyStatus::error)
            .flatMap(Optional::stream)
            .anyMatch(
                error ->
                    error.equals(ProxyError.DESTINATION_IP_PROHIBITED.token())
                        || error.equals(ProxyError.DESTINATION_IP_UNROUTABLE.token()));
    boolean isCredentials = isAuthentication(status) || (status == FORBIDDEN && !isDestination);
    return isCredentials ? CREDENTIALS : isDestination ? DESTINATION : OTHER;
  }
}
