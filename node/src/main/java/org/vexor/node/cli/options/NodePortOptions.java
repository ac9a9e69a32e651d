package org.vexor.node.cli.options;

import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.node.settings.ShownDefault;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.cluster.PortCheck;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The ports that a node binds and the addresses that it advertises. The TVU (transaction
/// validation unit) port is the UDP port on which the node receives shreds.
public final class NodePortOptions {
  private static final int DEFAULT_TVU_PORT = 9004;

  @ShownDefault("0.0.0.0:9004")
  @Option(
      names = "--tvu-bind",
      paramLabel = "ADDR:PORT",
      description =
          "UDP address on which the node receives shreds (the TVU); public clusters send shreds to only one node per IP address (default 0.0.0.0:9004, or a port of --dynamic-port-range)")
  private @Nullable String tvuBind;

  @ShownDefault("0.0.0.0")
  @Option(
      names = "--bind-address",
      paramLabel = "IP",
      description =
          "IP address for the UDP ports and for requests to the entrypoints; an alternative to --tvu-bind (default 0.0.0.0)")
  private @Nullable String bindAddress;

  @ShownDefault("9002")
  @Option(
      names = "--gossip-port",
      paramLabel = "PORT",
      description =
          "UDP port for gossip; an alternative to --gossip-bind (default 9002, or a port of --dynamic-port-range; ephemeral if the TVU is bound to loopback or to port 0)")
  private @Nullable Integer gossipPort;

  @Option(
      names = "--dynamic-port-range",
      paramLabel = "MIN-MAX",
      description =
          "UDP ports for TVU, gossip, repair, retransmit, forwarding and the TPU client, unless set individually; MAX is excluded (default: the TVU and gossip use their own default ports, and the others use 9020-9060)")
  private @Nullable String dynamicPortRange;

  @Option(
      names = {"--public-address", "--gossip-host"},
      paramLabel = "IP",
      description =
          "IP address to advertise in gossip (default: the bind address, or else the address that the entrypoints see)")
  private @Nullable String publicAddress;

  @Option(
      names = "--public-tvu-address",
      paramLabel = "HOST:PORT",
      description = "TVU address to advertise in gossip, for NAT with port mapping")
  private @Nullable String publicTvuAddress;

  @Option(
      names = "--advertise-shared-tvu",
      description =
          "Advertise the TVU even if another node advertises a TVU on the same public IP address; Turbine then sends shreds to only one of the nodes")
  private boolean advertiseSharedTvu;

  /// Returns the dynamic port range and the addresses to advertise.
  public PortConfig config() throws ConfigException {
    Optional<Endpoint> host =
        publicAddress == null
            ? Optional.empty()
            : Optional.of(parseHost("--public-address", publicAddress));
    Optional<Endpoint> tvu =
        publicTvuAddress == null
            ? Optional.empty()
            : Optional.of(GossipNodeOptions.endpoint("--public-tvu-address", publicTvuAddress));
    if (host.filter(Endpoint::isAnyLocal).isPresent()
        || tvu.filter(endpoint -> endpoint.isAnyLocal() || endpoint.port() == 0).isPresent()) {
      throw new ConfigException(
          "--public-address, --public-tvu-address: peers cannot reach a wildcard address or port 0");
    }
    return new PortConfig(dynamicRange(), host.map(Endpoint::address), tvu, advertiseSharedTvu);
  }

  /// Returns the address to bind the TVU port to. Without `--tvu-bind`, the port is taken from
  /// `--dynamic-port-range` if set, and is [#DEFAULT_TVU_PORT] otherwise.
  ///
  /// @param cluster supplies the `--gossip-bind` address, whose port is skipped when a port is
  ///   taken from the range
  /// @param reserved the ports of other sockets, which are skipped too
  public Endpoint tvu(ClusterConfig cluster, Set<Integer> reserved) throws ConfigException {
    if (tvuBind != null && bindAddress != null) {
      throw new ConfigException("set either --tvu-bind or --bind-address, not both");
    }
    if (tvuBind != null) {
      return GossipNodeOptions.endpoint("--tvu-bind", tvuBind);
    }
    Endpoint host = bindHost();
    int configuredGossipPort =
        gossipPort != null ? gossipPort : cluster.gossipBind().map(Endpoint::port).orElse(0);
    return firstFreePort(host, configuredGossipPort, reserved)
        .orElse(host.withPort(DEFAULT_TVU_PORT));
  }

  /// Returns `--bind-address`, with port 0.
  public Endpoint bindHost() throws ConfigException {
    return parseHost("--bind-address", bindAddress == null ? "0.0.0.0" : bindAddress);
  }

  /// Returns `cluster` with a gossip bind address that consists of the IP address of `tvu` and a
  /// port from `--gossip-port` or, failing that, from `--dynamic-port-range`. The configuration is
  /// unchanged if it already has a gossip bind address, or if neither option is set.
  ///
  /// @param tvu the TVU's bind address
  /// @param reserved the ports of other sockets, which are not taken from the range
  /// @throws ConfigException if an option is invalid, or `--gossip-port` is combined with
  ///   `--gossip-bind`
  public ClusterConfig withGossip(ClusterConfig cluster, Endpoint tvu, Set<Integer> reserved)
      throws ConfigException {
    if (cluster.gossipBind().isPresent()) {
      if (gossipPort != null) {
        throw new ConfigException("set either --gossip-bind or --gossip-port, not both");
      }
      return cluster;
    }
    if (gossipPort != null && (gossipPort < 0 || gossipPort > 0xffff)) {
      throw new ConfigException("--gossip-port " + gossipPort + ": must be between 0 and 65535");
    }
    return new ClusterConfig(
        cluster.entrypoints(),
        cluster.rpc(),
        cluster.genesis(),
        gossipPort == null
            ? firstFreePort(tvu, tvu.port(), reserved)
            : Optional.of(tvu.withPort(gossipPort)));
  }

  /// Returns `host` with the first free port of `--dynamic-port-range` that is neither `taken` nor
  /// `reserved`, or empty if no range is set. If there is no such port, the first port of the range
  /// is used, so that the attempt to bind it reports the error.
  private Optional<Endpoint> firstFreePort(Endpoint host, int taken, Set<Integer> reserved)
      throws ConfigException {
    // An address that the node will wait for cannot be bound yet. A port that is free on the
    // wildcard address is free on all.
    Endpoint probed = ListenAddress.isMissing(host.address()) ? host.anyLocal() : host;
    return dynamicRange()
        .map(
            ports ->
                IntStream.range(ports.min(), ports.max())
                    .filter(port -> port != taken && !reserved.contains(port))
                    .filter(port -> PortCheck.isFree(probed.withPort(port)))
                    .mapToObj(host::withPort)
                    .findFirst()
                    .orElse(host.withPort(ports.min())));
  }

  private Optional<PortConfig.Range> dynamicRange() throws ConfigException {
    return range("--dynamic-port-range", dynamicPortRange);
  }

  /// Parses a port range of the form `MIN-MAX`. Returns empty if `text` is null.
  ///
  /// @param option the option's name, for the error message
  public static Optional<PortConfig.Range> range(String option, @Nullable String text)
      throws ConfigException {
    if (text == null) {
      return Optional.empty();
    }
    if (!text.matches("[0-9]{1,5}-[0-9]{1,5}")) {
      throw new ConfigException(option + " " + text + ": expected MIN-MAX, such as 9020-9060");
    }
    String[] bounds = text.split("-", -1);
    return ConfigException.parse(
        option + " " + text,
        () ->
            Optional.of(
                new PortConfig.Range(Integer.parseInt(bounds[0]), Integer.parseInt(bounds[1]))));
  }

  /// Parses a host without a port into an endpoint with port 0. An IPv6 address needs no brackets.
  private static Endpoint parseHost(String option, String text) throws ConfigException {
    return GossipNodeOptions.endpoint(
        option, (text.contains(":") && !text.startsWith("[") ? "[" + text + "]" : text) + ":0");
  }
}
