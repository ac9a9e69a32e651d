package org.vexor.gateway.ip;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.vexor.gateway.host.HostState;
import org.vexor.runtime.health.Problem;

/// Checks that the host resolves names while a tunnel carries its DNS queries. It probes the
/// servers of `/etc/resolv.conf` when the tunnel connects, when they change, and periodically. One
/// conclusive response suffices. Only [#problem] is thread-safe.
public final class ResolverCheck implements HostState.Setting {
  private static final long TIMEOUT_NS = Duration.ofSeconds(10).toNanos();
  private static final long INTERVAL_NS = Duration.ofSeconds(30).toNanos();

  /// The C library queries this server if none is listed (resolv.conf(5)).
  private static final List<InetAddress> DEFAULT_SERVERS =
      List.of(InetAddress.ofLiteral("127.0.0.1"));

  private final List<InetAddress> tunnelServers;
  private final List<InetAddress> tunnelAddresses;
  private final BooleanSupplier isActive;
  private final BooleanSupplier isFull;
  private final List<ResolverProbe> probes = new ArrayList<>();

  /// Probes of a split tunnel's own servers, since the host's may be others.
  private final List<ResolverProbe> splitProbes = new ArrayList<>();

  private List<InetAddress> servers = List.of();
  private long startedNs;
  private Optional<String> failure = Optional.empty();
  private volatile boolean hasResolved;

  private ResolverCheck(
      List<InetAddress> tunnelServers,
      List<InetAddress> tunnelAddresses,
      BooleanSupplier isActive,
      BooleanSupplier isFull) {
    this.tunnelAddresses = tunnelAddresses;
    this.isFull = isFull;
    this.tunnelServers = tunnelServers;
    this.isActive = isActive;
  }

  /// Has `host` run a check, and report its failures.
  ///
  /// @param tunnelServers those of `--dns`
  /// @param tunnelAddresses the addresses at which this host reaches them
  /// @param isActive whether the tunnel is connected, and carries the host's queries
  /// @param isFull if false, an error of a `--dns` server counts, since it may know only internal
  ///   names
  public static ResolverCheck keep(
      HostState host,
      List<InetAddress> tunnelServers,
      List<InetAddress> tunnelAddresses,
      BooleanSupplier isActive,
      BooleanSupplier isFull) {
    var check = new ResolverCheck(tunnelServers, tunnelAddresses, isActive, isFull);
    host.keep("the host's DNS queries", Duration.ZERO, check);
    return check;
  }

  /// Present until the first name has resolved.
  public Optional<Problem> problem() {
    return hasResolved
        ? Optional.empty()
        : Optional.of(new Problem("waiting for the first DNS response", action()));
  }

  @Override
  public boolean restore() throws IOException {
    if (isActive.getAsBoolean()) {
      poll();
    } else {
      close();
    }
    if (failure.isPresent()) {
      throw new IOException(failure.get());
    }
    return false;
  }

  private void poll() {
    List<InetAddress> listed =
        Optional.of(NameServers.listed()).filter(all -> !all.isEmpty()).orElse(DEFAULT_SERVERS);
    if (!listed.equals(servers) || (probes.isEmpty() && hasElapsed(INTERVAL_NS))) {
      start(listed);
    }
    probes.forEach(ResolverProbe::send);
    splitProbes.forEach(ResolverProbe::send);
    probes.forEach(ResolverProbe::receive);
    splitProbes.forEach(ResolverProbe::receive);
    if (succeeds() || hasNoResolver()) {
      failure = Optional.empty();
      hasResolved = true;
      closeProbes();
    } else if (hasElapsed(TIMEOUT_NS)) {
      failure = Optional.of(reason() + "; " + action());
      start(listed);
    }
  }

  /// If a split tunnel's server refuses public names, the host's servers need only respond.
  private boolean succeeds() {
    if (splitProbes.stream().anyMatch(ResolverProbe::hasError)) {
      return probes.stream().anyMatch(each -> each.hasResolved() || each.hasError());
    }
    return probes.stream().anyMatch(ResolverProbe::hasResolved)
        && (splitProbes.isEmpty() || splitProbes.stream().anyMatch(ResolverProbe::hasResolved));
  }

  private boolean hasElapsed(long durationNs) {
    return System.nanoTime() - startedNs >= durationNs;
  }

  /// A host whose only servers are local ones that do not run has no queries to carry.
  private boolean hasNoResolver() {
    return probes.stream().allMatch(each -> tunnelServers.isEmpty() && each.isNotRunning());
  }

  /// Opens new sockets, since the source address may have changed.
  private void start(List<InetAddress> listed) {
    closeProbes();
    servers = listed;
    startedNs = System.nanoTime();
    listed.forEach(server -> probes.add(new ResolverProbe(server)));
    if (!isFull.getAsBoolean()) {
      tunnelAddresses.forEach(server -> splitProbes.add(new ResolverProbe(server)));
    }
  }

  private String reason() {
    List<InetAddress> asked = tunnelServers.isEmpty() ? servers : tunnelServers;
    return probes.stream()
        .flatMap(each -> each.error(tunnelServers.stream().findFirst()).stream())
        .findFirst()
        .orElse(
            asked.stream()
                .map(InetAddress::getHostAddress)
                .collect(Collectors.joining(", ", "no response through the tunnel from ", "")));
  }

  private String action() {
    return (tunnelServers.isEmpty()
            ? "set --dns to a name server that the proxy reaches"
            : "check that the proxy allows the --dns server, and that it serves the proxy's address")
        + (NameServers.usesLocalResolver() ? "; the local resolver must forward to it" : "");
  }

  private void closeProbes() {
    probes.forEach(ResolverProbe::close);
    probes.clear();
    splitProbes.forEach(ResolverProbe::close);
    splitProbes.clear();
  }

  @Override
  public void close() {
    closeProbes();
    servers = List.of();
  }
}
