package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.health.Problem.Kind;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.supervisor.Supervisor;

/// Tests the rule that reports a cause in place of its consequences.
final class NodeHealthTest {
  private final List<Service> services = new ArrayList<>();
  private long nowNs;
  private final NodeHealth health =
      new NodeHealth(services, new Supervisor(() -> 0, (_, _) -> {}), () -> nowNs);

  private record Job(String name, Optional<Problem> problem) implements JobService {
    @Override
    public List<ComponentStatus> status() {
      return Row.named(name).problem(problem).toList();
    }
  }

  private void fail(String name, Kind kind) {
    var cause = new Problem(kind, name + " cause", name + " advice");
    services.add(new Job(name, Optional.of(cause.causing(name + " fails"))));
    health.isRunning = true;
  }

  private List<String> alerts() {
    return health.status().stream()
        .filter(row -> !row.isHealthy() && !row.details().isConsequence())
        .map(ComponentStatus::component)
        .toList();
  }

  @Test
  void theDeepestCauseReplacesEachComponentsGuess() {
    fail("tables", Kind.RPC_FAILURE);
    fail("leaders", Kind.RPC_OUTAGE);
    fail("ledger", Kind.OTHER);
    assertEquals(List.of("leaders", "ledger"), alerts());
    fail("proxy", Kind.PROXY_OUTAGE);
    assertEquals(List.of("ledger", "proxy"), alerts());
    ComponentStatus tables = health.status().getFirst();
    assertEquals(ComponentStatus.State.DEGRADED, tables.state());
    assertEquals("tables fails: proxy cause", tables.reason());
    assertEquals("fix the proxy row first; if that does not help, tables advice", tables.action());
    assertEquals(tables.reason(), health.check(NodeHealth.Scope.ALL).orElseThrow().reason());
    assertEquals(Optional.empty(), health.check(NodeHealth.Scope.PROCESS));
  }

  @Test
  void aFailedCheckNamesTheRowOfItsOwnService() {
    services.add(
        new Service() {
          @Override
          public List<ComponentStatus> status() {
            return Row.ifPresent("aggregator", Optional.of(Problem.of("ledger fails")));
          }
        });
    fail("ledger", Kind.OTHER);
    assertEquals("ledger", health.check(NodeHealth.Scope.ALL).orElseThrow().component());
  }

  @Test
  void aStoppedClusterRaisesOneAlertAndNoRowClaimsACause() {
    fail("leaders", Kind.RPC_OUTAGE);
    fail("tvu", Kind.NO_SHREDS);
    fail("finality", Kind.NO_SHREDS);
    fail("subscriptions", Kind.RPC_FAILURE);
    fail("gossip", Kind.NO_GOSSIP);
    fail("repair", Kind.NO_RESPONSE);
    fail("sender", Kind.NO_SLOTS);
    assertEquals(List.of("tvu"), alerts());
    assertEquals("sender fails: sender cause", health.status().get(6).reason());
  }

  @Test
  void aRowThatRecoversAfterItsCauseRaisesNoAlertUnlessItStaysDegraded() {
    fail("tvu", Kind.NO_SHREDS);
    fail("subscriptions", Kind.RPC_FAILURE);
    assertEquals(List.of("tvu"), alerts());
    services.removeFirst();
    fail("ledger", Kind.OTHER);
    nowNs += Duration.ofSeconds(14).toNanos();
    assertEquals(List.of("ledger"), alerts());
    assertEquals("subscriptions advice", health.status().getFirst().action());
    nowNs += Duration.ofSeconds(1).toNanos();
    assertEquals(List.of("subscriptions", "ledger"), alerts());
  }

  @Test
  void peersThatHaveNotRespondedYetRaiseNoAlertAtTheStart() {
    fail("repair", Kind.NO_RESPONSE);
    fail("ledger", Kind.OTHER);
    assertEquals(List.of("ledger"), alerts());
    nowNs += Duration.ofSeconds(30).toNanos();
    assertEquals(List.of("repair", "ledger"), alerts());
  }

  @Test
  void independentFaultsAreAllReported() {
    fail("tables", Kind.RPC_FAILURE);
    fail("preflight", Kind.RPC_FAILURE);
    fail("tvu", Kind.BAD_SHREDS);
    fail("gossip", Kind.NO_GOSSIP);
    assertEquals(List.of("tables", "preflight", "tvu", "gossip"), alerts());
  }

  @Test
  void anOptionalProxyExplainsOnlyUnreachablePeers() {
    fail("leaders", Kind.RPC_OUTAGE);
    fail("sender", Kind.NO_RESPONSE);
    fail("proxy", Kind.FALLBACK_OUTAGE);
    assertEquals(List.of("leaders", "proxy"), alerts());
  }
}
