package org.vexor.node.cli;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.bind.proxy.BindAddress;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.Wanted.Transport;
import org.vexor.node.ip.IpEgress;
import org.vexor.node.ip.ProxyIp;
import org.vexor.node.proxy.ProxyConfig;
import org.vexor.node.proxy.StakedNodes;
import org.vexor.node.settings.OptionTable;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options of `vexor proxy`; each goes before what the file says.
final class ProxyOptionsMixin {
  private static final long LAMPORTS = 1_000_000_000L;

  @Option(
      names = "--listen",
      paramLabel = "ADDR:PORT",
      description = "where clients come; other than loopback addresses need --auth or --client-ca")
  private @Nullable String listen;

  @Option(
      names = "--cert",
      paramLabel = "F",
      description =
          "PEM file: the proxy's certificate and those up to its authority; read again when it"
              + " changes")
  private @Nullable Path cert;

  @Option(
      names = "--key",
      paramLabel = "F",
      description = "PEM file: its private key (default: in the file of --cert)")
  private @Nullable Path key;

  @Option(
      names = "--self-signed",
      paramLabel = "FOLDER",
      description = "instead: a certificate of its own making; clients need FOLDER/ca.pem")
  private @Nullable Path selfSigned;

  @Option(
      names = "--name",
      paramLabel = "HOST",
      description =
          "a name or address that clients know the proxy by, for --self-signed: that of a NAT in"
              + " front, for example; may be given more than once")
  private List<String> certificateNames = List.of();

  @Option(
      names = "--auth",
      paramLabel = "F",
      description =
          "who may come, a line each: basic NAME PASSWORD, bearer NAME TOKEN (or sha256:HEX instead"
              + " of the secret), key NAME HEX of an Ed25519 key that the client's certificate has;"
              + " read again when it changes")
  private @Nullable Path auth;

  @Option(
      names = "--stakes",
      paramLabel = "URL|F",
      description =
          "let in nodes of a cluster that have stake, by their identity: as this RPC node says, asked"
              + " again every ten minutes, or a file as 'vexor run --stakes' takes it")
  private @Nullable String stakes;

  @Option(
      names = "--least-stake",
      paramLabel = "SOL",
      defaultValue = "1",
      description = "with --stakes: how much they must have (default ${DEFAULT-VALUE})")
  private long leastStake;

  @Option(
      names = "--client-ca",
      paramLabel = "F",
      description = "PEM file: clients with a certificate of these authorities may come")
  private @Nullable Path clientCa;

  @Option(
      names = "--allow",
      paramLabel = "CIDR[:PORTS]",
      description =
          "targets to serve though they are special: 127.0.0.0/8, 10.0.0.0/8:53,8000-8999,"
              + " [fd00::/8]:443; may be given more than once")
  private List<String> allow = List.of();

  @Option(
      names = "--deny",
      paramLabel = "CIDR[:PORTS]",
      description = "targets never to serve: 8.8.0.0/16, *:25; may be given more than once")
  private List<String> deny = List.of();

  @Option(names = "--udp", description = "UDP tunnels only, unless --tcp is given too")
  private boolean udp;

  @Option(names = "--tcp", description = "TCP tunnels only, unless --udp is given too")
  private boolean tcp;

  @Option(
      names = "--bind-address",
      paramLabel = "ADDR[=PUBLIC]",
      description =
          "offer clients UDP ports of this host's own, on this address, by which anybody reaches"
              + " them; behind a NAT with the address that others see; give one for each client that"
              + " needs one to itself (default: none are offered)")
  private List<String> bindAddresses = List.of();

  @Mixin private UpstreamOptions upstreamOptions = new UpstreamOptions();

  @Option(
      names = "--ip-pool",
      paramLabel = "CIDR",
      description =
          "offer tunnels of IP packets (CONNECT-IP), and lend clients addresses of this network; once for"
              + " IPv4, once for IPv6. Needs CAP_NET_ADMIN")
  private List<String> ipPool = List.of();

  @Option(
      names = "--ip-route",
      paramLabel = "CIDR",
      description =
          "what such clients are to send here; may be given more than once (default: everything)")
  private List<String> ipRoutes = List.of();

  @Option(
      names = "--ip-egress",
      paramLabel = "kernel|nat|none",
      description =
          "where their packets go: on by this host, once it is set up for that (the start says how); on"
              + " under this host's address, set up by nftables until the proxy ends; or from one to"
              + " another alone (default: kernel)")
  private @Nullable String ipEgress;

  /// The command that has these options among others.
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(names = "--cores", paramLabel = "N", description = "event loops for packets (default: 1)")
  private @Nullable Integer cores;

  @Option(
      names = "--backend",
      paramLabel = "B",
      description =
          "what moves the packets of HTTP/3: udp, io_uring, af_xdp (one core), or auto for the best"
              + " that works here (default: udp)")
  private @Nullable String backend;

  @Option(
      names = "--interface",
      paramLabel = "IF",
      description = "network interface for AF_XDP (default: the one that --listen is on)")
  private @Nullable String networkInterface;

  @Option(
      names = "--access-log",
      paramLabel = "F",
      description = "a JSON line for each request that is over; - for standard output")
  private @Nullable String accessLog;

  @Option(names = "--log-targets", description = "let the access log name targets")
  private boolean logTargets;

  @Option(
      names = "--config",
      paramLabel = "F",
      description =
          "a TOML file with a table for these options and limits; read again when it changes"
              + " and on SIGHUP")
  private @Nullable Path file;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "how long to run (default: until it is stopped)")
  private int seconds;

  @Option(names = "--json", description = "start and summary as JSON objects, a line each")
  private boolean json;

  int seconds() {
    return seconds;
  }

  /// @throws ConfigException when one is no address
  Optional<BindService> ports() throws ConfigException {
    try {
      return bindAddresses.isEmpty()
          ? Optional.empty()
          : Optional.of(new BindService(bindAddresses.stream().map(BindAddress::parse).toList()));
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--bind-address: " + e.getMessage(), e);
    }
  }

  /// The client of the proxy that is next on the way; the caller's. Empty where there is none.
  ///
  /// @throws ConfigException when something is wrong
  Optional<ProxyClient> upstream() throws ConfigException {
    return upstreamOptions.start();
  }

  /// Who may come for their stake.
  ///
  /// @throws ConfigException when nobody says who has any
  Optional<StakedNodes> staked() throws ConfigException {
    return stakes == null
        ? Optional.empty()
        : Optional.of(StakedNodes.of(stakes, Math.multiplyExact(leastStake, LAMPORTS)));
  }

  boolean json() {
    return json;
  }

  Optional<Path> file() {
    return Optional.ofNullable(file);
  }

  /// The file read now, with the command line laid over it.
  ProxyConfig config() throws ConfigException {
    ProxyConfig base =
        file == null
            ? ProxyConfig.DEFAULT
            : ProxyConfig.read(file, OptionTable.of(command).options().keySet());
    try {
      return new ProxyConfig(
          over(listen, base.listen()),
          over(cert, base.cert()),
          over(key, base.key()),
          over(selfSigned, base.selfSigned()),
          over(auth, base.auth()),
          over(clientCa, base.clientCa()),
          allow.isEmpty() ? base.allow() : allow.stream().map(Rule::parse).toList(),
          deny.isEmpty() ? base.deny() : deny.stream().map(Rule::parse).toList(),
          transports(base.transports()),
          base.templates(),
          base.name(),
          cores == null ? base.cores() : cores,
          backend == null ? base.backend() : ProxyConfig.backend(backend),
          over(networkInterface, base.networkInterface()),
          base.packetBytes(),
          over(accessLog, base.accessLog()),
          logTargets || base.logTargets(),
          base.drain(),
          base.limits(),
          certificateNames.isEmpty() ? base.names() : certificateNames,
          new ProxyIp(
              ipPool.isEmpty() ? base.ip().pool() : networks(ipPool),
              ipRoutes.isEmpty() ? base.ip().routes() : networks(ipRoutes),
              ipEgress == null ? base.ip().egress() : IpEgress.parse(ipEgress)));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private static List<Network> networks(List<String> texts) {
    return texts.stream().map(Network::parse).toList();
  }

  private static <T> Optional<T> over(@Nullable T own, Optional<T> base) {
    return own == null ? base : Optional.of(own);
  }

  private Set<Transport> transports(Set<Transport> base) {
    var chosen = new HashSet<Transport>();
    if (udp) {
      chosen.add(Transport.UDP);
    }
    if (tcp) {
      chosen.add(Transport.TCP);
    }
    return chosen.isEmpty() ? base : chosen;
  }
}
