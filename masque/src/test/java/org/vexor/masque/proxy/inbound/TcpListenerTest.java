package org.vexor.masque.proxy.inbound;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.vexor.masque.client.ClientTimeouts;

final class TcpListenerTest {
  /// The client's timeout applies separately to CONNECT, the TLS handshake and SETTINGS.
  @Test
  void handshakeTimeoutDoesNotExpireWhileTheClientStillWaits() {
    assertTrue(
        TcpListener.HANDSHAKE_TIMEOUT_MS >= 3 * ClientTimeouts.DEFAULT.handshake().toMillis());
  }
}
