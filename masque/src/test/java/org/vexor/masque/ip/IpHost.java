package org.vexor.masque.ip;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.ip.client.IpTunnel;
import org.vexor.masque.ip.client.IpTunnelListener;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.uri.UriTemplate;

/// A CONNECT-IP client with an in-memory network interface, which records its configurations and
/// the reasons why its tunnel was lost.
final class IpHost implements IpTunnelListener {
  final MemoryPort port = new MemoryPort();
  final BlockingQueue<IpConfiguration> configurations = new LinkedBlockingQueue<>();
  final BlockingQueue<String> lossReasons = new LinkedBlockingQueue<>();
  final MasqueClient client;
  final IpTunnel tunnel;
  volatile Runnable afterEvent = () -> {};

  /// Starts the client and opens its tunnel.
  ///
  /// @param proxyPort the port of the proxy, or of a relay in front of it
  IpHost(MasqueLab lab, int proxyPort, HttpVersion version, IpScope scope) {
    this(lab, proxyPort, List.of(version), scope);
  }

  IpHost(MasqueLab lab, int proxyPort, List<HttpVersion> versions, IpScope scope) {
    client =
        lab.register(
            MasqueClient.start(
                ClientOptions.of(
                        UriTemplate.ofProxy("https://127.0.0.1:" + proxyPort),
                        MasqueLab.clientTls())
                    .withQuic(ProxyOptions.quic(100))
                    .withVersions(versions.toArray(HttpVersion[]::new)),
                Optional.of(lab.transport),
                Optional.of(TcpTransport.nio(lab.loops()))),
            MasqueClient::close);
    tunnel =
        lab.register(IpTunnel.open(client, IpLab.TEMPLATE, scope, port, this), IpTunnel::close);
  }

  @Override
  public void configured(IpConfiguration configuration) {
    configurations.add(configuration);
    afterEvent.run();
  }

  @Override
  public void lost(String reason) {
    lossReasons.add(reason);
    afterEvent.run();
  }

  /// Waits for the next configuration from the proxy.
  IpConfiguration nextConfiguration() throws InterruptedException {
    IpConfiguration nextConfiguration = configurations.poll(20, TimeUnit.SECONDS);
    if (nextConfiguration == null) {
      throw new AssertionError("no configuration; tunnel failures: " + lossReasons);
    }
    return nextConfiguration;
  }

  /// Waits for the next configuration, and returns its first address, which must be IPv4, without
  /// the prefix length.
  String nextAddress() throws InterruptedException {
    return nextConfiguration().addresses().getFirst().toString().replace("/32", "");
  }
}
