package org.vexor.localnet;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipNode;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.source.ShredSource;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// A member of the cluster: a [VexorNode], connected to the localnet's block production and voting.
/// Thread-safe.
final class Validator {
  /// Each external node costs a datagram per vote and, without the turbine tree, one per shred.
  private static final int MAX_EXTERNAL_NODES = 50;

  /// A ledger holds minutes of blocks, unless that would exceed the limit for all ledgers together.
  private static final long MAX_LEDGER_BYTES = 256L << 20;

  private static final long MAX_TOTAL_LEDGER_BYTES = 2L << 30;

  private final Cluster cluster;
  private final int number;
  private final ShredSource ownShreds = new ShredSource("leader", false);
  private final VexorNode node;

  /// Starts a node with or without its own threads.
  interface Launcher {
    VexorNode start(NodeConfig config) throws ConfigException, InterruptedException;
  }

  /// @param entrypoint empty for the bootstrap validator
  Validator(
      LocalnetContext context,
      int number,
      ValidatorPorts ports,
      Optional<Endpoint> entrypoint,
      Path ledger,
      NodeLog log,
      Launcher launcher)
      throws ConfigException, InterruptedException {
    this.number = number;
    cluster = context.cluster();
    LocalnetRules rules = context.options().rules();
    // Faults need repair: an unreachable validator also cuts off its children in the turbine tree.
    boolean repairs = rules.repairs() || !rules.faults().isEmpty();
    NodeConfig.Builder config =
        NodeConfig.builder()
            .identity(cluster.members().get(number).identity())
            .entrypoint(entrypoint.orElse(Endpoint.loopback(0)).toString())
            .tvuBind(Endpoint.loopback(0).toString())
            .shredVersion(cluster.shredVersion())
            .leaders(SlotLeaders.of(cluster.schedule()))
            .stakes(
                cluster.members().stream()
                    .collect(
                        Collectors.toMap(
                            member -> member.identity().publicKey(), Cluster.Member::lamports)))
            .digests(true)
            .checkPoh(true)
            .ledger(ledger)
            .ledgerBytes(
                Math.min(MAX_LEDGER_BYTES, MAX_TOTAL_LEDGER_BYTES / cluster.members().size()))
            .repair(repairs ? ChainLimits.DEFAULT : ChainLimits.WITHOUT_REPAIR)
            .warmUp(Optional.empty())
            .environment(new ValidatorEnvironment(context, number, entrypoint))
            .log(log)
            .service(new ValidatorService(context, number, ports, ownShreds));
    ports.consensus().ranks().ifPresent(config::rankMap);
    if (rules.byTree()) {
      config.retransmitBytesPerSecond(Long.MAX_VALUE);
    }
    node = launcher.start(config.build());
  }

  VexorNode node() {
    return node;
  }

  TvuReceiver receiver() {
    return node.context().receiver();
  }

  GossipNode gossip() {
    return node.context().membership().orElseThrow().node();
  }

  /// The sockets that it advertises.
  Map<SocketKey, Endpoint> sockets() {
    return node.context().membership().orElseThrow().sockets();
  }

  /// The source that feeds its own blocks to its ledger; turbine does not send them back.
  ShredSource ownShreds() {
    return ownShreds;
  }

  /// A socket of a member, according to this validator's gossip.
  Optional<Endpoint> socket(int member, SocketKey key) {
    if (member == number) {
      return Optional.ofNullable(sockets().get(key));
    }
    Pubkey identity = cluster.members().get(member).identity().publicKey();
    for (KnownContact contact : gossip().contacts()) {
      if (contact.info().owner().equals(identity)) {
        return contact.info().socket(key);
      }
    }
    return Optional.empty();
  }

  /// The sockets of nodes that joined from outside, according to this validator's gossip.
  Map<Pubkey, Endpoint> externalSockets(SocketKey key) {
    Map<Pubkey, Endpoint> sockets = new LinkedHashMap<>();
    for (KnownContact contact : gossip().contacts()) {
      Pubkey owner = contact.info().owner();
      if (cluster.numberOf(owner).isEmpty() && sockets.size() < MAX_EXTERNAL_NODES) {
        contact.info().socket(key).ifPresent(address -> sockets.put(owner, address));
      }
    }
    return sockets;
  }
}
