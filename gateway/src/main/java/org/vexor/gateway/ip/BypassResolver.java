package org.vexor.gateway.ip;

import static org.vexor.gateway.masque.RequestHealth.DNS_PORT;

import io.netty.resolver.DefaultHostsFileEntriesResolver;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.vexor.masque.link.MarkedSockets;
import org.vexor.masque.link.ProxyResolver;

/// Resolves the proxy's name outside the tunnel, so that a proxy that moved is found while all
/// other DNS traffic stays inside. Thread-safe.
///
/// The first lookup precedes the tunnel's routes and uses the system resolver, unless a
/// [KillSwitch] blocks that. Later ones use `/etc/hosts` and the host's current name servers, over
/// marked sockets. If that fails, the last known addresses are used while the system resolver is
/// tried in the background.
public final class BypassResolver implements ProxyResolver {
  /// The firewall mark of traffic that bypasses Vexor's tunnels.
  public static final int MARK = 0x7678_0001;

  private static final System.Logger LOG = System.getLogger(BypassResolver.class.getName());
  private static final long QUERY_TIMEOUT_MS = 1_000;
  private static final long TIMEOUT_MS = 3_000;
  private static final long CACHE_NS = TimeUnit.SECONDS.toNanos(2);

  private final MarkedSockets sockets;
  private final List<InetAddress> fallbackServers;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile List<InetAddress> lastAddresses = List.of();
  private volatile String lastHost = "";
  private long resolvedNs;

  /// Creates a resolver.
  ///
  /// @param fallbackServers the name servers to query if the host lists only a local resolver,
  ///   whose own queries enter the tunnel
  public BypassResolver(MarkedSockets sockets, List<InetAddress> fallbackServers) {
    this.sockets = sockets;
    this.fallbackServers = fallbackServers;
  }

  @Override
  public synchronized List<InetAddress> resolve(String host) throws UnknownHostException {
    lastHost = host;
    if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
      lastAddresses = SYSTEM.resolve(host);
    } else if (lastAddresses.isEmpty()) {
      resolveFirst(host);
    } else if (System.nanoTime() - resolvedNs < CACHE_NS) {
      return lastAddresses;
    } else if (!query(host) && refreshing.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("resolve-proxy").start(() -> refresh(host));
    }
    resolvedNs = System.nanoTime();
    return lastAddresses;
  }

  /// Starts the first lookup, and waits briefly for it. Call it before a tunnel blocks the queries
  /// of a local resolver, whose upstream servers may be unknown.
  public void prefetch(String host) {
    var _ =
        CompletableFuture.runAsync(
                () -> {
                  try {
                    var _ = resolve(host);
                  } catch (UnknownHostException e) {
                    LOG.log(System.Logger.Level.DEBUG, "cannot resolve " + host, e);
                  }
                },
                task -> Thread.ofPlatform().daemon().name("resolve-proxy").start(task))
            .completeOnTimeout(null, TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .join();
  }

  private void resolveFirst(String host) throws UnknownHostException {
    try {
      lastAddresses = SYSTEM.resolve(host);
    } catch (UnknownHostException e) {
      if (!query(host)) {
        lastAddresses = KillSwitchRules.recordedAddresses(host);
      }
      if (lastAddresses.isEmpty()) {
        throw e;
      }
    }
  }

  String lastHost() {
    return lastHost;
  }

  /// The proxy's addresses; empty until a lookup has succeeded.
  public List<InetAddress> lastAddresses() {
    return lastAddresses;
  }

  private boolean query(String host) {
    List<InetAddress> hostServers = NameServers.ofHost();
    List<InetSocketAddress> servers =
        (hostServers.isEmpty() ? fallbackServers : hostServers)
            .stream().map(each -> new InetSocketAddress(each, DNS_PORT)).toList();
    if (servers.isEmpty()) {
      return false;
    }
    try (DnsNameResolver resolver =
        new DnsNameResolverBuilder(sockets.loop())
            .datagramChannelFactory(sockets::newUdpChannel)
            .socketChannelFactory(sockets::newTcpChannel)
            .nameServerProvider(new SequentialDnsServerAddressStreamProvider(servers))
            .hostsFileEntriesResolver(new DefaultHostsFileEntriesResolver())
            .resolvedAddressTypes(ResolvedAddressTypes.IPV4_PREFERRED)
            .queryTimeoutMillis(QUERY_TIMEOUT_MS)
            .build()) {
      Future<List<InetAddress>> result = resolver.resolveAll(host);
      if (result.awaitUninterruptibly(TIMEOUT_MS) && result.isSuccess()) {
        lastAddresses = List.copyOf(result.getNow());
        return true;
      }
      LOG.log(System.Logger.Level.DEBUG, "cannot resolve " + host, result.cause());
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot open a DNS socket", e);
    }
    return false;
  }

  private void refresh(String host) {
    try {
      lastAddresses = SYSTEM.resolve(host);
    } catch (UnknownHostException e) {
      LOG.log(System.Logger.Level.DEBUG, "keeping the last addresses of " + host, e);
    } finally {
      refreshing.set(false);
    }
  }
}
