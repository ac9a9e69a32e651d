package org.vexor.gateway.masque;

import java.util.List;
import java.util.Optional;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;

/// The cause of a proxy's refusal of a tunnel.
public enum RefusalMeaning {
  /// The client's credentials are missing or rejected.
  ABOUT_US,
  /// The destination is prohibited or unroutable.
  ABOUT_TARGET,
  /// Any other cause.
  OTHER;

  private static final int AUTHENTICATE = 401;
  private static final int FORBIDDEN = 403;
  private static final int PROXY_AUTHENTICATE = 407;

  /// Classifies a response by its status and its `Proxy-Status` members.
  public static RefusalMeaning of(int status, List<ProxyStatus> said) {
    boolean aboutTarget =
        said.stream()
            .map(ProxyStatus::error)
            .flatMap(Optional::stream)
            .anyMatch(
                error ->
                    error.equals(ProxyError.DESTINATION_IP_PROHIBITED.token())
                        || error.equals(ProxyError.DESTINATION_IP_UNROUTABLE.token()));
    boolean aboutUs =
        status == AUTHENTICATE
            || status == PROXY_AUTHENTICATE
            || (status == FORBIDDEN && !aboutTarget);
    return aboutUs ? ABOUT_US : aboutTarget ? ABOUT_TARGET : OTHER;
  }
}
