package org.vexor.masque.dial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;

/// Tests the staggered connection attempts to the addresses of a host (Happy Eyeballs, RFC 8305).
final class AddressRaceTest {
  private final Map<String, CompletableFuture<String>> attempts = new ConcurrentHashMap<>();
  private final List<String> closedConnections = new ArrayList<>();

  /// Returns the connection attempt for an address, which the test completes. A string stands in
  /// for the resulting connection.
  private CompletableFuture<String> attempt(String address) {
    return attempts.computeIfAbsent(address, _ -> new CompletableFuture<>());
  }

  private CompletableFuture<String> race(String... addresses) {
    return AddressRace.run(List.of(addresses), this::attempt, closedConnections::add)
        .toCompletableFuture();
  }

  @Test
  void anUnresponsiveAddressDoesNotBlockTheNext() throws Exception {
    attempt("responsive").complete("b");
    CompletableFuture<String> result = race("unresponsive", "responsive", "untried");
    assertEquals("b", MasqueLab.await(result));
    attempt("unresponsive").complete("a");
    assertEquals(List.of("a"), closedConnections, "a late connection must be closed");
    assertEquals(2, attempts.size());
  }

  @Test
  void triesTheNextAddressOnFailureAndReportsTheLastError() {
    CompletableFuture<String> result = race("first", "second");
    attempt("first").completeExceptionally(new IOException("refused"));
    assertEquals(2, attempts.size());
    attempt("second").completeExceptionally(new IOException("no way"));
    assertEquals("no way", result.exceptionNow().getMessage());
  }

  /// The first character of each address is its IP version.
  @Test
  void interleavesAddressFamilies() {
    assertEquals(
        List.of("6a", "4a", "6b", "4b", "6c"),
        AddressRace.alternating(
            List.of("6a", "6b", "6c", "4a", "4b"), address -> address.startsWith("4")));
  }
}
