package org.vexor.masque.proxy.resolve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;

/// Tests the classification of the `getaddrinfo` error messages that the JDK puts in its
/// exceptions, and the limits on concurrent lookups.
final class SystemResolverTest {
  @Test
  void oneClientsStalledLookupsLeaveRoomForOthersEvenAfterTheirTimeout() {
    var response = new CompletableFuture<Resolution>();
    var resolver = new SystemResolver(Duration.ofMillis(1), 4, _ -> response.join());
    try {
      for (int i = 0; i < 3; i++) {
        assertEquals(new Resolution.TimedOut(), resolve(resolver, "alice"));
      }
      assertEquals(new Resolution.Busy(), resolve(resolver, "alice"));
      assertEquals(new Resolution.TimedOut(), resolve(resolver, "bob"));
      assertEquals(new Resolution.Busy(), resolve(resolver, "carol"));
    } finally {
      response.complete(new Resolution.NotFound("NXDOMAIN"));
    }
    MasqueLab.await(
        "the lookups to end", () -> !(resolve(resolver, "alice") instanceof Resolution.Busy));
  }

  private static Resolution resolve(HostResolver resolver, String client) {
    return resolver.resolve("stalled.test", client).toCompletableFuture().join();
  }

  @Test
  void distinguishesNoDataFromNxdomain() {
    assertEquals(
        new Resolution.NotFound("NOERROR"),
        SystemResolver.classify("text.test: No address associated with hostname"));
    assertEquals(
        new Resolution.NotFound("NXDOMAIN"),
        SystemResolver.classify("none.test: Name or service not known"));
    assertInstanceOf(
        Resolution.Failed.class,
        SystemResolver.classify("any.test: Temporary failure in name resolution"));
  }
}
