package org.vexor.node.cli.proxy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.StakedNodes;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.bind.proxy.BindAddress;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.node.cli.common.NodePortOptions;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options of `vexor proxy`. An option that has a corresponding key in the `[proxy]` table of
/// the configuration file overrides that key. Most fields only declare their option: [#config] gets
/// the values from picocli's command model, not from the fields.
@SuppressWarnings("UnusedVariable") // Most fields are only read through picocli.
final class ProxyOptionsMixin {
  private static final long LAMPORTS_PER_SOL = 1_000_000_000L;

  @Option(
      names = "--listen",
      paramLabel = "ADDR:PORT",
      description = "UDP and TCP listen address; authentication is required unless it is loopback")
  private @Nullable String listen;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "PEM file with the proxy's certificate chain; reloaded when it changes")
  private @Nullable Path certificateFile;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "PEM file with the proxy's private key (default: the --cert file)")
  private @Nullable Path privateKeyFile;

  @Option(
      names = "--self-signed",
      paramLabel = "DIR",
      description = "Create a CA and certificate in this directory; clients need its ca.pem")
  private @Nullable Path selfSignedDirectory;

  @Option(
      names = "--cert-name",
      paramLabel = "HOST",
      description = "Additional host name or address for the --self-signed certificate; repeatable")
  private List<String> certificateNames = List.of();

  @Option(
      names = "--auth",
      paramLabel = "FILE",
      description =
          "Credentials file, reloaded on change, with lines 'basic NAME PASSWORD', 'bearer NAME TOKEN' or 'key NAME ED25519_KEY'; a secret may be hashed as sha256:HEX")
  private @Nullable Path credentialsFile;

  @Option(
      names = "--stakes",
      paramLabel = "URL|FILE",
      description =
          "Authenticate staked validators by their identity key; the stakes come from this RPC URL or file, and are refreshed every ten minutes")
  private @Nullable String stakesSource;

  @Option(
      names = "--min-stake",
      paramLabel = "SOL",
      defaultValue = "1",
      description =
          "Minimum stake in SOL that a validator needs to be admitted through --stakes (default: ${DEFAULT-VALUE})")
  private long minStakeSol;

  @Option(
      names = "--client-ca",
      paramLabel = "FILE",
      description = "PEM file with the CAs whose client certificates are admitted (mTLS)")
  private @Nullable Path clientCaFile;

  @Option(
      names = "--allow",
      paramLabel = "CIDR[:PORTS]",
      description =
          "Allow a private or special-purpose destination, such as 10.0.0.0/8:53,8000-8999 or [fd00::/8]:443; repeatable")
  private List<String> allowedDestinations = List.of();

  @Option(
      names = "--deny",
      paramLabel = "CIDR[:PORTS]",
      description = "Deny a destination, such as 8.8.0.0/16 or *:25; overrides --allow; repeatable")
  private List<String> deniedDestinations = List.of();

  @Option(names = "--udp", description = "Carry only UDP, unless --tcp is also given")
  private boolean udp;

  @Option(names = "--tcp", description = "Carry only TCP, unless --udp is also given")
  private boolean tcp;

  @Option(
      names = "--bound-udp",
      paramLabel = "ADDR[=PUBLIC]",
      description =
          "Offer clients public UDP ports on the local address ADDR, for NAT traversal (bound UDP); behind a one-to-one NAT, PUBLIC is its public address; repeatable (default: disabled)")
  private List<String> boundUdpAddresses = List.of();

  @Option(
      names = "--bound-udp-ports",
      paramLabel = "MIN-MAX",
      description =
          "Range of UDP ports that --bound-udp offers, excluding MAX; one Vexor node uses up to 6 ports (default: ephemeral ports)")
  private @Nullable String boundUdpPortRange;

  @Mixin private UpstreamOptions upstreamOptions = new UpstreamOptions();

  @Option(
      names = "--ip-pool",
      paramLabel = "CIDR",
      description =
          "Enable IP tunnels (CONNECT-IP) and assign client addresses from this network; at most one IPv4 and one IPv6 pool; needs CAP_NET_ADMIN")
  private List<String> ipPool = List.of();

  @Option(
      names = "--ip-route",
      paramLabel = "CIDR",
      description = "Route to advertise to IP tunnel clients; repeatable (default: all addresses)")
  private List<String> ipRoutes = List.of();

  @Option(
      names = "--ip-egress",
      paramLabel = "kernel|nat|none",
      description =
          "Egress of IP tunnels: kernel (you configure forwarding), nat (automatic forwarding and masquerading) or none (only between clients) (default: kernel)")
  private @Nullable String ipEgress;

  @Option(
      names = "--ip-addresses-per-client",
      paramLabel = "N",
      description = "Maximum IP tunnels of one client (default: a quarter of the pool, at least 2)")
  private @Nullable Integer ipAddressesPerClient;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--cores",
      paramLabel = "N",
      description = "Number of packet event loops (default: 1)")
  private @Nullable Integer cores;

  @Option(
      names = "--backend",
      paramLabel = "BACKEND",
      description =
          "Packet I/O for HTTP/3: udp, io_uring, af_xdp (requires --cores 1) or auto (default: udp)")
  private @Nullable String backend;

  @Option(
      names = "--interface",
      paramLabel = "IF",
      description = "Network interface for AF_XDP (default: that of the --listen address)")
  private @Nullable String networkInterface;

  @Option(
      names = "--access-log",
      paramLabel = "FILE",
      description = "File for one JSON line per completed request; - for standard output")
  private @Nullable String accessLog;

  @Option(names = "--log-targets", description = "Include destinations in the access log")
  private boolean logTargets;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "TOML configuration file; reloaded when it changes and on SIGHUP")
  private @Nullable Path file;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many seconds (default: run until stopped)")
  private int seconds;

  @Option(names = "--json", description = "Print the start-up event and the summary as JSON lines")
  private boolean json;

  /// Returns how long to run, in seconds; 0 means until stopped.
  int seconds() {
    return seconds;
  }

  /// Returns the service that offers public UDP ports to clients, if `--bound-udp` is set.
  ///
  /// @throws ConfigException if an address is invalid
  /// @throws UserException if `--bound-udp-ports` is invalid, or is set without `--bound-udp`
  Optional<BindService> bindService() throws ConfigException, UserException {
    Optional<PortConfig.Range> range =
        NodePortOptions.range("--bound-udp-ports", boundUdpPortRange);
    if (range.isPresent() && boundUdpAddresses.isEmpty()) {
      throw new UserException("--bound-udp-ports requires --bound-udp");
    }
    try {
      // A port range from 0 to 0 selects ephemeral ports.
      return boundUdpAddresses.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new BindService(
                  boundUdpAddresses.stream().map(BindAddress::parse).toList(),
                  range.map(PortConfig.Range::min).orElse(0),
                  range.map(PortConfig.Range::max).orElse(0)));
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--bound-udp: " + e.getMessage(), e);
    }
  }

  /// Starts the client for the upstream proxy, if `--upstream` is set. The caller must close it.
  Optional<ProxyClient> upstream() throws ConfigException {
    return upstreamOptions.start();
  }

  /// Returns the staked nodes that may use the proxy, if `--stakes` is set.
  ///
  /// @throws ConfigException if the stakes are unavailable
  Optional<StakedNodes> stakedNodes() throws ConfigException {
    return stakesSource == null
        ? Optional.empty()
        : Optional.of(
            StakedNodes.of(stakesSource, Math.multiplyExact(minStakeSol, LAMPORTS_PER_SOL)));
  }

  boolean json() {
    return json;
  }

  /// Returns the configuration file, if `--config` is set.
  Optional<Path> file() {
    return Optional.ofNullable(file);
  }

  /// Returns the proxy's configuration: the `[proxy]` table of the configuration file, if there is
  /// one, with the command-line options applied on top. Each call reads the file again.
  ProxyConfig config() throws ConfigException {
    return Settings.of(command).reload().proxy();
  }
}
