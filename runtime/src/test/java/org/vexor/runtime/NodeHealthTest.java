package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
  private final NodeHealth health = new NodeHealth(services, new Supervisor(() -> 0, (_, _) -> {}));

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
  void aNetworkOutageExplainsFailuresBeforeTheRpcNodeAndGossipTimeOut() {
    fail("leaders", Kind.RPC_FAILURE);
    fail("repair", Kind.NO_RESPONSE);
    fail("finality", Kind.NETWORK_OUTAGE);
    assertEquals(List.of("finality"), alerts());
  }

  @Test
  void aSharedFaultRaisesOneAlert() {
    fail("tvu", Kind.CLUSTER_HALT);
    fail("leaders", Kind.CLUSTER_HALT);
    fail("sender", Kind.NO_SLOTS);
    assertEquals(List.of("tvu"), alerts());
  }

  @Test
  void independentFaultsAreAllReported() {
    fail("tables", Kind.RPC_FAILURE);
    fail("preflight", Kind.RPC_FAILURE);
    fail("tvu", Kind.NO_SHREDS);
    fail("gossip", Kind.NO_GOSSIP);
    fail("leaders", Kind.CLUSTER_HALT);
    assertEquals(List.of("tables", "preflight", "tvu", "gossip", "leaders"), alerts());
  }

  @Test
  void anOptionalProxyExplainsOnlyUnreachablePeers() {
    fail("leaders", Kind.RPC_OUTAGE);
    fail("sender", Kind.NO_RESPONSE);
    fail("proxy", Kind.FALLBACK_OUTAGE);
    assertEquals(List.of("leaders", "proxy"), alerts());
  }
}
