package org.vexor.gateway.masque.doctor;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.link.Destination;
import org.vexor.masque.link.Dialer;
import org.vexor.masque.link.Http3Dialer;
import org.vexor.masque.link.QuicEndpoints;
import org.vexor.masque.link.TcpDialer;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.netty.EventLoops;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.Remedy;
import org.vexor.packet.doctor.State;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;

/// Checks a proxy over each HTTP version. Blocks for milliseconds if it is healthy, and for seconds
/// if it does not respond.
public final class ProxyDoctor implements AutoCloseable {
  /// A few frames, each larger than any QUIC packet on Ethernet.
  private static final EngineOptions ENGINE = new EngineOptions(2_048, 256, 256);

  private static final long SHUTDOWN_TIMEOUT_MS = 20;
  private static final double NS_PER_MS = 1e6;

  private final ClientOptions options;
  private final Destination proxy;
  private final PortLoops packets;
  private final EventLoopGroup tcp;
  private final QuicEndpoints endpoints;

  private ProxyDoctor(ClientOptions options) {
    this.options = options;
    proxy = new Destination(options.template().host(), options.template().port());
    packets = PortLoops.start("doctor-packets", 1, () -> PacketEngines.local(ENGINE));
    endpoints = new QuicEndpoints(packets.transport(), options.tls(), options.quic());
    tcp =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("doctor-tcp", true), NioIoHandler.newFactory());
  }

  /// Runs all checks.
  ///
  /// @param options those of the client that would use the proxy
  /// @param echo a UDP echo server behind the proxy
  /// @throws org.vexor.packet.PortException if no packet engine can be opened
  public static ProxyDiagnosis examine(ClientOptions options, Optional<UdpTarget> echo)
      throws InterruptedException {
    try (var doctor = new ProxyDoctor(options)) {
      return doctor.examine(echo);
    }
  }

  private ProxyDiagnosis examine(Optional<UdpTarget> echo) throws InterruptedException {
    var findings = new ArrayList<Finding>();
    var usable = new ArrayList<HttpVersion>();
    Optional<HttpProxy> via = httpProxy(findings);
    List<InetAddress> addresses = resolve(findings, via.isPresent());
    List<HttpVersion> overTcp =
        options.versions().stream().filter(version -> version != HttpVersion.HTTP_3).toList();
    ClientOptions checkedOptions =
        via.isPresent() && !overTcp.isEmpty() && !canUseHttp3(addresses)
            ? options.withVersions(overTcp.toArray(HttpVersion[]::new))
            : options;
    for (HttpVersion version : checkedOptions.versions()) {
      boolean isRelayed = via.isPresent() && version != HttpVersion.HTTP_3;
      if ((isRelayed || !addresses.isEmpty())
          && new VersionCheck(
                  checkedOptions, version, addresses, dialer(version), echo, findings::add)
              .run(isRelayed)) {
        usable.add(version);
      }
    }
    return new ProxyDiagnosis(
        options.template().authority(), findings, checkedOptions.versions(), usable);
  }

  /// Behind an HTTP proxy, blocked UDP is expected, and so it is not reported as a problem.
  private boolean canUseHttp3(List<InetAddress> addresses) {
    return options.versions().contains(HttpVersion.HTTP_3)
        && ReachabilityProbe.overUdp(addresses, proxy.port(), VersionCheck.PROBE_TIMEOUT)
            .isReachable();
  }

  private Optional<HttpProxy> httpProxy(List<Finding> findings) {
    try {
      Optional<HttpProxy> via =
          Connector.SYSTEM.route(new Target(proxy.host(), proxy.port(), Target.Kind.MASQUE));
      via.ifPresent(
          http ->
              findings.add(
                  Finding.of(
                      "http_proxy",
                      State.OK,
                      http.toString(),
                      "relays HTTP/2 and HTTP/1.1; HTTP/3 is checked only if the UDP port responds")));
      return via;
    } catch (IOException e) {
      findings.add(
          Finding.of(
              "http_proxy",
              State.PROBLEM,
              String.valueOf(e.getMessage()),
              "HTTP/2 and HTTP/1.1 cannot connect",
              Remedy.advice("correct or unset the variable")));
      return Optional.empty();
    }
  }

  private List<InetAddress> resolve(List<Finding> findings, boolean hasHttpProxy) {
    String host = proxy.host();
    long startNs = System.nanoTime();
    try {
      List<InetAddress> addresses = List.of(InetAddress.getAllByName(host));
      String all =
          addresses.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(", "));
      findings.add(
          Finding.of(
              "dns",
              State.OK,
              all.equals(host) ? host : host + " resolves to " + all,
              all.equals(host)
                  ? "IP address; no DNS lookup needed"
                  : "resolved in %.1f ms".formatted((System.nanoTime() - startNs) / NS_PER_MS)));
      return addresses;
    } catch (UnknownHostException _) {
      if (hasHttpProxy) {
        findings.add(
            Finding.of(
                "dns",
                State.OK,
                host + " does not resolve on this host",
                "the HTTP proxy resolves it; HTTP/3 is not tried"));
        return List.of();
      }
      findings.add(
          Finding.of(
              "dns",
              State.PROBLEM,
              host + " does not resolve",
              "the DNS lookup of the proxy's host name failed",
              Remedy.advice("correct the host name in --proxy, or fix this host's DNS resolver"),
              Remedy.advice(
                  "use the proxy's IP address, and authenticate it with --ca or --proxy-key")));
      return List.of();
    }
  }

  private Dialer dialer(HttpVersion version) {
    var handshake = options.timeouts().handshake();
    return switch (version) {
      case HTTP_3 -> new Http3Dialer(proxy, endpoints::of, options.http3(), handshake);
      case HTTP_2, HTTP_1_1 ->
          new TcpDialer(proxy, TcpTransport.nio(tcp), options.tls(), List.of(version), handshake);
    };
  }

  @Override
  public void close() {
    endpoints.close();
    EventLoops.shutDown(SHUTDOWN_TIMEOUT_MS, tcp);
    packets.close();
  }
}
