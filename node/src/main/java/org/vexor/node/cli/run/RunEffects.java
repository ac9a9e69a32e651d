package org.vexor.node.cli.run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.vexor.base.host.Ipv6Support;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.startup.Listeners;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.BackendPreference;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;

/// The conditions under which the options of `vexor run` have an effect. The option groups that
/// other commands share state their own.
record RunEffects(CommandSpec command, NodeOptions node, MasqueOptions masque) {
  void check(OptionEffects effects) throws ConfigException {
    masque.warnings().forEach(effects::warn);
    checkReception(effects);
    checkGossip(effects);
    checkRepair(effects);
    checkStreams(effects);
    ipv6Warnings("--forward", value("--forward"), Ipv6Support::isDisabledOnHost)
        .forEach(effects::warn);
    effects.warnUnless(effects.isSet("--rpc-bind"), "without --rpc-bind", "--ws");
    effects.warnUnless(effects.isSet("--retransmit"), "without --retransmit", "--retransmit-limit");
  }

  /// Whether the node binds the address of a listener's option on this host.
  boolean bindsLocally(String option) throws ConfigException {
    return switch (option) {
      case "--tvu-bind", "--bind-address", "--votor-bind" -> hasLocalPorts();
      case "--gossip-bind" -> hasLocalPorts() && node.cluster.hasEntrypoints();
      default -> true;
    };
  }

  /// Refuses two sockets on one UDP port of this host, and a `--dynamic-port-range` that is too
  /// small even if all its ports are free.
  void checkUdpPorts(NodeConfig config, Endpoint tvu, Endpoint gossip) throws ConfigException {
    Optional<PortConfig.Range> range = node.ports.config().range();
    // A port from the range is not fixed: it depends on which are free, perhaps beside a node.
    boolean isTvuFixed = range.isEmpty() || value("--tvu-bind") != null;
    boolean isGossipFixed = value("--gossip-bind") != null || value("--gossip-port") != null;
    Map<String, Endpoint> fixed = new LinkedHashMap<>();
    if (hasLocalPorts()) {
      if (isTvuFixed) {
        fixed.put("the TVU (--tvu-bind)", tvu);
      }
      if (config.joinsGossip() && isGossipFixed) {
        fixed.put(value("--gossip-port") == null ? "--gossip-bind" : "--gossip-port", gossip);
      } else if (config.joinsGossip() && range.isEmpty()) {
        // Gossip takes another port if its default is in use, but it binds before the sources.
        var gossipAndSources = new LinkedHashMap<>(node.sourceAddresses());
        gossipAndSources.put("gossip (--gossip-port)", gossip);
        Listeners.requireDistinctUdp(gossipAndSources);
      }
      node.finality.votorAddress().ifPresent(votor -> fixed.put("--votor-bind", votor));
      node.repair
          .serveRepairPort()
          .filter(_ -> config.servesRepair())
          .ifPresent(port -> fixed.put("--serve-repair-port", tvu.withPort(port)));
    }
    fixed.putAll(node.sourceAddresses());
    Listeners.requireDistinctUdp(fixed);
    if (range.isEmpty() || !hasLocalPorts()) {
      return;
    }
    long needed =
        Stream.of(
                    !isTvuFixed,
                    config.joinsGossip() && !isGossipFixed,
                    config.isRepairEnabled(),
                    config.servesRepair() && value("--serve-repair-port") == null,
                    this.<Boolean>value("--retransmit"),
                    value("--rpc-bind") != null)
                .filter(isOpened -> isOpened)
                .count()
            // An IPv6 port can have the same number as an IPv4 port.
            + this.<List<String>>value("--forward").stream()
                .filter(each -> each.startsWith("[") != tvu.isIpv4())
                .count()
            + PortConfig.portsTakenOn(tvu, fixed.values()).stream()
                .filter(port -> port >= range.get().min() && port < range.get().max())
                .count();
    if (needed > range.get().max() - range.get().min()) {
      throw new ConfigException(
          "--dynamic-port-range %s is too small: the node needs %d ports from it, and MAX is excluded; widen it"
              .formatted(range.get(), needed));
    }
  }

  /// Describes the gossip port if no option sets it, since a firewall has to admit it.
  Optional<String> describeDefaultGossipPort() throws ConfigException {
    if (!node.cluster.hasEntrypoints() || !hasLocalPorts()) {
      return Optional.empty();
    }
    Endpoint tvu = node.tvu().bind();
    ClusterConfig cluster = node.clusterConfig(tvu);
    int port = cluster.gossip(tvu).port();
    if (cluster.gossipBind().isPresent() || port == 0) {
      return Optional.empty();
    }
    return Optional.of(
        port == tvu.port() || node.reservedPorts(tvu).contains(port)
            ? "gossip takes a random UDP port, because another key has its default port %d (9001 before 0.9.0); set run.gossip_port"
                .formatted(port)
            : "gossip takes UDP port %d (9001 before 0.9.0); open it in the firewall, or set run.gossip_port"
                .formatted(port));
  }

  private boolean hasLocalPorts() throws ConfigException {
    return masque.enabledConfig().filter(MasqueConfig::hasBoundPorts).isEmpty();
  }

  private void checkReception(OptionEffects effects) throws ConfigException {
    boolean isLocal = hasLocalPorts();
    String onProxy = "on the ports of a MASQUE proxy";
    effects.refuseUnless(
        isLocal,
        onProxy
            + ", so every sender would be accepted; remove it, and filter in the firewall of the proxy's host",
        "--tvu-allow");
    effects.warnUnless(isLocal, onProxy, "--xdp-mode", "--queues", "--xdp-confirm");
    BackendPreference backend = node.tvu().preference();
    boolean mayUseXdp = backend == BackendPreference.AUTO || backend == BackendPreference.AF_XDP;
    effects.warnUnless(
        mayUseXdp || !node.backend.mayUseXdp(),
        "because a cluster on loopback defaults to --backend udp",
        "--queues",
        "--xdp-confirm");
    effects.warnUnless(
        (isLocal && mayUseXdp) || effects.isSet("--source"),
        "without AF_XDP or a multicast --source",
        "--interface");
    effects.warnUnless(
        this.<Integer>value("--verify-threads") == 0
            && this.<Integer>value("--receive-threads") == 1,
        "with --verify-threads or --receive-threads",
        "--threads");
  }

  private void checkGossip(OptionEffects effects) throws ConfigException {
    boolean joins = node.cluster.hasEntrypoints();
    String withoutGossip = "without --entrypoint or --cluster";
    effects.warnUnless(
        joins,
        withoutGossip,
        "--gossip-bind",
        "--gossip-port",
        "--public-tvu-address",
        "--advertise-shared-tvu",
        "--contacts",
        "--serve-repair-port");
    effects.warnUnless(joins, withoutGossip, "--public-address");
    effects.warnUnless(
        effects.isSet("--ledger"), "without --ledger", "--ledger-size", "--serve-repair-port");
    if (this.<Boolean>value("--no-serve-repair")) {
      effects.warnUnless(false, "with --no-serve-repair", "--serve-repair-port");
      effects.warnUnless(effects.isSet("--ledger"), "without --ledger", "--no-serve-repair");
      effects.warnUnless(joins, withoutGossip, "--no-serve-repair");
    }
  }

  private void checkRepair(OptionEffects effects) {
    String[] limits = {"--backfill-slots", "--repair-timeout"};
    effects.warnUnless(!this.<Boolean>value("--no-repair"), "with --no-repair", limits);
    effects.warnUnless(node.cluster.hasEntrypoints(), "without --entrypoint or --cluster", limits);
  }

  /// Describes the IPv6 addresses among the UDP `destinations`, if the host has no IPv6. A native
  /// socket still opens there, so nothing fails before the first send.
  static List<String> ipv6Warnings(
      String option, List<String> destinations, BooleanSupplier isIpv6Disabled) {
    return destinations.stream()
        .filter(
            each -> each.startsWith("[") && !each.toLowerCase(Locale.ROOT).startsWith("[::ffff:"))
        .filter(_ -> isIpv6Disabled.getAsBoolean())
        .map(
            each ->
                "%s %s is unreachable: %s; enable it, or use an IPv4 address"
                    .formatted(option, each, Ipv6Support.explanation()))
        .toList();
  }

  private static void checkStreams(OptionEffects effects) {
    effects.warnUnless(
        effects.isSet("--grpc"),
        "without --grpc",
        "--no-grpc-compression",
        "--grpc-entries-ignore-gaps",
        "--grpc-max-request",
        "--stream-max-filters",
        "--stream-max-accounts");
    effects.warnUnless(
        effects.isSet("--grpc", "--sse"), "without --grpc or --sse", "--stream-max-subscribers");
    effects.warnUnless(
        effects.isSet("--grpc", "--sse", "--nats"),
        "without --grpc, --sse or --nats",
        "--lookup-table-cache");
    effects.warnUnless(
        effects.isSet("--nats"), "without --nats", "--nats-stream", "--nats-replicas");
  }

  @SuppressWarnings("TypeParameterUnusedInFormals") // As picocli's getValue.
  private <T> T value(String option) {
    return command.findOption(option).getValue();
  }
}
