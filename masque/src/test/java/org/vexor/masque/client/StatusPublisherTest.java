package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.http.HttpVersion;

final class StatusPublisherTest {
  private final StatusPublisher publisher = new StatusPublisher("proxy:443", HttpVersion.HTTP_3);

  @Test
  void reportsHttp3FailureThatFollowsFallback() {
    var reasons = new ArrayList<String>();
    publisher.addListener(status -> reasons.add(status.reason()));
    publisher.connected(HttpVersion.HTTP_2);
    publisher.dialFailed("HTTP/3", "handshake timeout");
    publisher.dialFailed("HTTP/3", "handshake timeout");
    publisher.dialFailed("HTTP/2", "Connection refused");
    assertEquals(List.of("HTTP/3: no response yet", "HTTP/3: handshake timeout"), reasons);
    assertEquals(Phase.DEGRADED, publisher.status().phase());
  }

  @Test
  void reportsHttp3FailureThatPrecedesFallback() {
    publisher.dialFailed("HTTP/3", "handshake timeout");
    assertEquals(Phase.CONNECTING, publisher.status().phase());
    publisher.connected(HttpVersion.HTTP_2);
    assertEquals("HTTP/3: handshake timeout", publisher.status().reason());
  }

  @Test
  void dialFailureDoesNotChangeStatusOfPreferredVersion() {
    publisher.connected(HttpVersion.HTTP_3);
    publisher.setLimitation("capsules get no response");
    ClientStatus before = publisher.status();
    publisher.dialFailed("HTTP/3", "handshake timeout");
    assertEquals(before, publisher.status());
  }

  @Test
  void notifiesTheOtherListenersIfOneThrows() {
    var phases = new ArrayList<Phase>();
    publisher.addListener(
        _ -> {
          throw new IllegalStateException("thrown by the test");
        });
    publisher.addListener(status -> phases.add(status.phase()));
    publisher.closed();
    assertEquals(List.of(Phase.CLOSED), phases);
  }
}
