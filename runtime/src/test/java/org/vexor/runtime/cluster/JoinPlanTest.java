package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.solana.crypto.Keypair;

final class JoinPlanTest {
  private static final Endpoint TVU = Endpoint.parse("10.0.0.5:9004");
  private static final Endpoint GOSSIP = TVU.withPort(8001);

  private static JoinPlan plan(String seen) {
    var supervision =
        new JoinPlan.Supervision(
            () -> new Entrypoints.Survey(List.of(), List.of(), List.of()),
            false,
            false,
            List.of(GOSSIP),
            List.of(TVU),
            Optional::empty,
            false);
    return new JoinPlan(
        Keypair.generate(),
        1,
        GOSSIP,
        Endpoint.parse(seen + ":0"),
        List.of(),
        Optional.empty(),
        Optional.of(supervision),
        UnaryOperator.identity(),
        false);
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, 203.0.113.7, 203.0.113.7",
    "10.0.0.5, 203.0.113.7, 203.0.113.7",
    "198.51.100.2, 203.0.113.7, 198.51.100.2",
    "10.0.0.5, 10.9.9.9, 10.0.0.5",
    "127.0.0.1, 203.0.113.7, 127.0.0.1"
  })
  void aPrivateAddressIsAdvertisedAsThePublicOneThatEntrypointsSee(
      String bound, String seen, String advertised) {
    assertEquals(
        Endpoint.parse(advertised + ":9004"),
        plan(seen).publicAddress(Endpoint.parse(bound + ":9004")));
  }

  @Test
  void aPortCheckCountsOnlyForTheAddressThatItTried() {
    JoinPlan plan = plan("203.0.113.7");
    assertEquals(Optional.of(true), plan.wasReachable(TVU));
    assertEquals(Optional.of(false), plan.wasReachable(GOSSIP));
    assertEquals(Optional.empty(), plan.wasReachable(TVU.withPort(1)));
    assertEquals(
        Optional.empty(),
        plan.withAdvertised(address -> address.withPort(7), false).wasReachable(TVU));
  }

  @Test
  void anAddressThatPeersIgnoreIsNamed() {
    Map<SocketKey, Endpoint> sockets = Map.of(SocketKey.GOSSIP, GOSSIP);
    assertEquals(Optional.empty(), GossipStartup.privateAddress(sockets, _ -> true));
    var trouble = GossipStartup.privateAddress(sockets, _ -> false).orElseThrow();
    assertTrue(trouble.reason().contains("private address 10.0.0.5:8001"), trouble::reason);
    assertTrue(trouble.action().contains("--public-address"), trouble::action);
  }
}
