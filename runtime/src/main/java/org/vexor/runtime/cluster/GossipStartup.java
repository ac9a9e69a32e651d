package org.vexor.runtime.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.NodeLog;

/// Chooses the gossip port, and logs what a joining node advertises.
final class GossipStartup {
  private GossipStartup() {}

  static Endpoint bindAddress(JoinPlan plan, NodeLog log) {
    Endpoint bind = plan.bind();
    boolean isDefault = plan.supervision().filter(JoinPlan.Supervision::isPortDefault).isPresent();
    if (!isDefault || bind.port() == 0 || PortCheck.isFree(bind)) {
      return bind;
    }
    log.warn(
        "cannot bind the default gossip address %s, using a random port; set --gossip-bind"
            .formatted(bind));
    return bind.withPort(0);
  }

  /// Describes an advertised address that the peers of a public cluster ignore.
  static Optional<Problem> privateAddress(
      Map<SocketKey, Endpoint> sockets, Predicate<Endpoint> isContactable) {
    return Stream.of(SocketKey.GOSSIP, SocketKey.TVU)
        .flatMap(key -> Stream.ofNullable(sockets.get(key)))
        .filter(isContactable.negate())
        .findFirst()
        .map(
            address ->
                new Problem(
                    Problem.Kind.NO_GOSSIP,
                    "the node advertises the private address %s, which a public cluster ignores"
                        .formatted(address),
                    "set --public-address to this host's public address, and do not bind to loopback"));
  }

  /// Describes a gossip port that the port check did not find open. Behind a stateful firewall,
  /// gossip still receives the responses to its own requests, but other peers cannot verify it.
  ///
  /// @param local the address that gossip has bound
  static Optional<Problem> closedPort(JoinPlan plan, Endpoint local) {
    int planned = plan.bind().port();
    boolean checksPorts =
        plan.supervision()
            .filter(checks -> !checks.reachable().isEmpty() || !checks.unreachable().isEmpty())
            .isPresent();
    if (checksPorts && planned != 0 && local.port() != planned) {
      return Optional.of(
          new Problem(
              "the port is random, because UDP port %d was in use at start".formatted(planned),
              "set --gossip-port to a free port that the firewall admits"));
    }
    return plan.wasReachable(plan.bind())
        .filter(wasReachable -> !wasReachable)
        .map(
            _ ->
                new Problem(
                    "the entrypoint could not reach UDP port %d at start".formatted(planned),
                    "open it in the firewall and NAT, or set --gossip-port to an open port; then restart the node"));
  }

  static void announce(
      JoinPlan plan, Map<SocketKey, Endpoint> sockets, Optional<Endpoint> tvu, NodeLog log) {
    log.info("gossip joined as " + plan.identity().publicKey());
    log.info("  shred version " + plan.shredVersion());
    sockets.forEach((key, endpoint) -> log.info("  %-13s %s".formatted(key.text(), endpoint)));
    if (tvu.isPresent() && !sockets.containsKey(SocketKey.TVU)) {
      log.info(
          "  %-13s %s, once gossip shows no other TVU on this IP address"
              .formatted(SocketKey.TVU.text(), tvu.get()));
    }
    for (Endpoint local :
        plan.supervision().map(JoinPlan.Supervision::unreachable).orElse(List.of())) {
      // The reachability check does not apply to a port bound at a proxy, or to one that NAT maps
      // to another port.
      if ((sockets.containsValue(plan.publicAddress(local))
              || tvu.equals(Optional.of(plan.publicAddress(local))))
          && plan.publicAddress(local).port() == local.port()) {
        log.warn(
            "the entrypoint cannot reach UDP %s; check the firewall and NAT port forwarding"
                .formatted(plan.publicAddress(local)));
      }
    }
  }
}
