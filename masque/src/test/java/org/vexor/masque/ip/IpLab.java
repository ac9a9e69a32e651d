package org.vexor.masque.ip;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.ip.proxy.IpPool;
import org.vexor.masque.ip.proxy.IpService;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.uri.UriTemplate;

/// A test fixture with a CONNECT-IP proxy on loopback and its clients, all with in-memory network
/// interfaces.
final class IpLab implements AutoCloseable {
  static final UriTemplate TEMPLATE =
      UriTemplate.parseIp("https://localhost" + UriTemplate.DEFAULT_IP_PATH);

  /// The only host name that the proxy's resolver knows.
  static final String RESOLVABLE_HOST = "host.test";

  final MasqueLab lab = new MasqueLab();

  /// The proxy's in-memory interface to the outside network.
  final MemoryPort egress = new MemoryPort();

  final MasqueProxy proxy;

  /// Starts a proxy that does not limit the number of addresses per client.
  ///
  /// @param pool the networks from which it assigns addresses, in CIDR notation
  IpLab(String... pool) {
    this(Integer.MAX_VALUE, pool);
  }

  /// Starts a proxy with a quota of leases per client, where 0 selects the default quota of
  /// [IpPool].
  IpLab(int maxAddressesPerClient, String... pool) {
    var service =
        new IpService(
            List.of(TEMPLATE),
            new IpPool(Arrays.stream(pool).map(Network::parse).toList(), maxAddressesPerClient),
            List.of(
                IpRange.of(Network.parse("0.0.0.0/0"), 0), IpRange.of(Network.parse("::/0"), 0)),
            egress,
            Duration.ofSeconds(1));
    proxy =
        lab.register(
            MasqueProxy.start(
                MasqueLab.proxyOptions("lab", MasqueLab.serverTls()),
                ProxySettings.of(
                    List.of(UriTemplate.ofProxy("https://localhost")),
                    Set.of(TunnelProtocol.UDP, TunnelProtocol.TCP),
                    AccessList.allowAll(),
                    new AddressPolicy(
                        List.of(Rule.parse("10.9.0.0/16"), Rule.parse("10.8.0.0/16:53")),
                        List.of(Rule.parse("*:25")),
                        Set.of()),
                    ProxyLimits.DEFAULT,
                    false),
                IpLab::resolve,
                AccessLog.NONE,
                Optional.of(service)),
            MasqueProxy::close);
  }

  private static CompletionStage<Resolution> resolve(String host) {
    return CompletableFuture.completedFuture(
        host.equals(RESOLVABLE_HOST)
            ? new Resolution.Addresses(
                List.of(InetAddress.ofLiteral("9.9.9.9"), InetAddress.ofLiteral("2620:fe::fe")))
            : new Resolution.NotFound("NXDOMAIN"));
  }

  /// Starts a client and opens its tunnel.
  IpHost host(HttpVersion version, IpScope scope) {
    return new IpHost(lab, proxy.localAddress().getPort(), version, scope);
  }

  @Override
  public void close() {
    lab.close();
  }
}
