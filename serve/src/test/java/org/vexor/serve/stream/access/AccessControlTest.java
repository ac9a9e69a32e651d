package org.vexor.serve.stream.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.base.MemoryBudget;

final class AccessControlTest {
  @Test
  void filtersBeyondTheirBudgetCountAsAccounts() throws IOException {
    int filters = MemoryBudget.STREAM_FILTERS.limit();
    var access = new AccessControl(Optional.empty(), new StreamLimits(2, filters, 100));
    AccessControl.Permit first = admit(access, "", 1);
    AccessControl.Permit second = admit(access, "", 1);
    first.updateUsage(filters, 50, 0);
    first.updateUsage(filters, 50, 0);
    second.updateUsage(5, 0, 0);

    Status refusal =
        assertThrows(StatusRuntimeException.class, () -> second.updateUsage(6, 0, 0)).getStatus();
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getCode());
    assertTrue(refusal.toString().contains("each beyond " + filters), refusal::toString);
    first.release();
    second.updateUsage(filters, 100, 0);
  }

  @Test
  void aTokenIsOneClientOnAllItsConnections(@TempDir Path directory) throws IOException {
    Path tokens = directory.resolve("tokens");
    Files.writeString(tokens, "a aaaaaaaaaaaaaaaa\nb bbbbbbbbbbbbbbbb\n");
    var access = new AccessControl(Optional.of(tokens), StreamLimits.DEFAULT);
    checkClients(
        admit(access, "aaaaaaaaaaaaaaaa", 1),
        admit(access, "aaaaaaaaaaaaaaaa", 2),
        admit(access, "bbbbbbbbbbbbbbbb", 1));
  }

  @Test
  void withoutTokensEachConnectionOfAnAddressIsAClient() throws IOException {
    var access = new AccessControl(Optional.empty(), StreamLimits.DEFAULT);
    checkClients(admit(access, "", 1), admit(access, "", 1), admit(access, "", 2));
  }

  @Test
  void theNinthSubscriptionLowersThePriorityOfAll() throws IOException {
    var access = new AccessControl(Optional.empty(), StreamLimits.DEFAULT);
    var permits = Stream.generate(() -> admit(access, "", 1)).limit(8).toList();
    assertFalse(permits.stream().anyMatch(AccessControl.Permit::isLowPriority));
    assertTrue(admit(access, "", 1).isLowPriority());
    assertTrue(permits.stream().allMatch(AccessControl.Permit::isLowPriority));
  }

  private static AccessControl.Permit admit(AccessControl access, String token, int port) {
    return access.admit(
        access.authenticate(Optional.of(token)).orElseThrow(),
        "gRPC",
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  private static void checkClients(
      AccessControl.Permit first,
      AccessControl.Permit sameClient,
      AccessControl.Permit otherClient) {
    first.updateUsage(1, 1, 200);
    first.updateUsage(1, 1, 200);
    assertTrue(sameClient.isLowPriority());
    assertFalse(otherClient.isLowPriority());
    sameClient.updateUsage(1, 1, 56);
    otherClient.updateUsage(1, 1, 256);
    Status refusal =
        assertThrows(StatusRuntimeException.class, () -> sameClient.updateUsage(1, 1, 57))
            .getStatus();
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getCode());
    assertTrue(refusal.toString().contains("57 in this request and 200 in"), refusal::toString);
    sameClient.updateUsage(1, 1, 0);
    first.release();
    assertFalse(sameClient.isLowPriority());
  }

  @Test
  void atTheSubscriberLimitTheClientWithTheMostLosesOne() throws IOException {
    var access = new AccessControl(Optional.empty(), new StreamLimits(6, 1, 100));
    var leaked = Stream.generate(() -> admit(access, "", 1)).limit(6).toList();
    assertEquals(Optional.empty(), access.problem());
    admit(access, "", 2);
    admit(access, "", 2);
    assertTrue(access.problem().orElseThrow().reason().contains("evicted"));
    assertThrows(StatusRuntimeException.class, () -> admit(access, "", 2));
    assertThrows(StatusRuntimeException.class, () -> admit(access, "", 1));
    assertEquals(2, leaked.stream().filter(AccessControl.Permit::isEvicted).count());
    assertTrue(access.problem().orElseThrow().reason().contains("refused"));
  }

  @Test
  void atTheAccountLimitTheClientWithTheMostLosesItsLargestSubscription() throws IOException {
    var access = new AccessControl(Optional.empty(), new StreamLimits(6, 1, 100));
    AccessControl.Permit large = admit(access, "", 1);
    AccessControl.Permit small = admit(access, "", 1);
    AccessControl.Permit other = admit(access, "", 2);
    large.updateUsage(1, 70, 0);
    small.updateUsage(1, 30, 0);
    assertThrows(StatusRuntimeException.class, () -> other.updateUsage(1, 50, 0));
    assertFalse(large.isEvicted());
    other.updateUsage(1, 49, 0);
    assertTrue(large.isEvicted());
    assertFalse(small.isEvicted());
  }

  @Test
  void aSubscriptionThatFillsTheAccountLimitKeepsOutNoSmallClient() throws IOException {
    var access = new AccessControl(Optional.empty(), new StreamLimits(99, 1, 10_000));
    AccessControl.Permit full = admit(access, "", 1);
    full.updateUsage(1, 10_000, 0);
    assertThrows(StatusRuntimeException.class, () -> admit(access, "", 2).updateUsage(1, 91, 0));
    for (int client = 0; client < 50; client++) {
      admit(access, "", 100 + client).updateUsage(1, 50, 0);
    }
    assertThrows(StatusRuntimeException.class, () -> admit(access, "", 3).updateUsage(1, 1, 0));
    full.updateUsage(1, 10_000, 0);
    admit(access, "", 4).updateUsage(1, 0, 0);
    assertFalse(full.isEvicted());
  }

  @ParameterizedTest
  @CsvSource({"20, 2", "60, 1"})
  void aLeakOfConnectionsEvictsNoOrdinaryClient(int accounts, int subscriptions)
      throws IOException {
    var access = new AccessControl(Optional.empty(), new StreamLimits(99, 1, 100));
    var ordinary = Stream.generate(() -> admit(access, "", 1)).limit(subscriptions).toList();
    ordinary.forEach(permit -> permit.updateUsage(1, accounts, 0));
    admit(access, "", 1); // a subscription to slots
    for (int used = accounts * subscriptions; used < 100; used += 5) {
      admit(access, "", 100 + used).updateUsage(1, 5, 0);
    }
    assertThrows(StatusRuntimeException.class, () -> admit(access, "", 2).updateUsage(1, 5, 0));
    assertFalse(ordinary.stream().anyMatch(AccessControl.Permit::isEvicted));
  }
}
