package org.vexor.gateway.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.gateway.ip.IpGateway;
import org.vexor.linux.KernelException;
import org.vexor.masque.ip.proxy.IpPool;
import org.vexor.masque.ip.proxy.IpService;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.proxy.policy.OwnAddresses;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.Selection;
import org.vexor.packet.select.Wanted;
import org.vexor.quic.tls.ClientCertificate;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.status.ConfigException;

/// From what a proxy is told to what it is started with.
public final class ProxySetup {
  private ProxySetup() {}

  /// Where it is to listen.
  ///
  /// @throws ConfigException when nobody said, or it is no address
  public static Endpoint listen(ProxyConfig config) throws ConfigException {
    String text =
        config
            .listen()
            .orElseThrow(
                () ->
                    new ConfigException(
                        "no listen address: set --listen ADDR:PORT, or listen in [proxy]"));
    try {
      return Endpoint.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--listen " + text + ": " + e.getMessage(), e);
    }
  }

  /// What cannot change while it runs.
  ///
  /// @throws ConfigException when a file cannot be used, or there is no certificate
  public static ProxyOptions options(ProxyConfig config) throws ConfigException {
    return options(config, new ClientList(), ProxyCertificate.open(config));
  }

  /// The same, with a certificate that is renewed by its owner.
  ///
  /// @throws ConfigException when a file cannot be used
  public static ProxyOptions options(
      ProxyConfig config, ClientList clients, ProxyCertificate certificate) throws ConfigException {
    return options(
        config, clients.read(config), TlsOptions.of("h3").withIdentity(certificate.identity()));
  }

  /// Checks the settings of [#options] and [#packets], without creating a CA or an interface.
  public static void validate(ProxyConfig config) throws ConfigException {
    if (config.selfSigned().isEmpty()) {
      var _ = ProxyCertificate.open(config);
    }
    var _ = options(config, AccessList.everybody(), TlsOptions.of("h3"));
    try {
      if (!config.ip().pool().isEmpty()) {
        var _ = new IpPool(config.ip().pool(), config.ip().addressesPerClient());
      }
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--ip-pool: " + e.getMessage(), e);
    }
  }

  private static ProxyOptions options(ProxyConfig config, AccessList access, TlsOptions identity)
      throws ConfigException {
    InetSocketAddress listen = listen(config).toSocketAddress();
    TlsOptions tls = identity;
    try {
      if (config.clientCa().isPresent()) {
        Path ca = config.clientCa().get();
        tls =
            tls.withTrust(
                    access.usesKeys()
                        ? PeerTrust.authoritiesOrAnyClientKey(ca)
                        : PeerTrust.authorities(ca))
                .withClientCertificate(ClientCertificate.REQUESTED);
      } else if (access.usesKeys()) {
        tls =
            tls.withTrust(new PeerTrust.AnyKey())
                .withClientCertificate(ClientCertificate.REQUESTED);
      }
      return new ProxyOptions(
          config.name(),
          listen,
          tls,
          config.cores(),
          true,
          true,
          ProxyOptions.quic(config.limits().streamsPerConnection())
              .withPathMtu(config.packetBytes(), true),
          packets(config));
    } catch (IllegalArgumentException | UncheckedIOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private static Selection packets(ProxyConfig config) throws ConfigException {
    // AF_XDP takes a queue for one core: of several, none is to be quicker than the others.
    Wanted wanted =
        config.cores() > 1 && config.backend() == Wanted.AUTO ? Wanted.UDP : config.backend();
    Selection selection = ProxyOptions.packets(listen(config), wanted);
    return config.networkInterface().map(selection::withInterface).orElse(selection);
  }

  /// Tunnels of IP packets, and their interface on this host; empty when none are offered.
  ///
  /// @param certificate names the addresses that the proxy is reached at, which stay outside
  /// @throws ConfigException when there is no such interface to be had
  public static Optional<IpService> packets(ProxyConfig config, ProxyCertificate certificate)
      throws ConfigException {
    if (config.ip().pool().isEmpty()) {
      return Optional.empty();
    }
    try {
      List<Network> outside =
          certificate.addresses().stream()
              .filter(each -> !each.isLoopbackAddress())
              .map(each -> Endpoint.of(each, 0))
              .map(each -> new Network(each.high(), each.low(), 128))
              .toList();
      return Optional.of(IpGateway.open(config.ip(), outside));
    } catch (IllegalArgumentException | KernelException e) {
      throw new ConfigException("--ip-pool: " + e.getMessage(), e);
    } catch (IOException | IllegalStateException e) {
      throw new ConfigException("--ip-egress nat: " + e.getMessage(), e);
    }
  }

  /// What can change while it runs.
  ///
  /// @throws ConfigException when a file cannot be used, or strangers would be let in
  public static ProxySettings settings(ProxyConfig config) throws ConfigException {
    return settings(config, new ClientList());
  }

  /// The same, with clients that may come by a pipe.
  ///
  /// @throws ConfigException when a file cannot be used, or strangers would be let in
  public static ProxySettings settings(ProxyConfig config, ClientList clients)
      throws ConfigException {
    Endpoint listen = listen(config);
    AccessList access = clients.read(config);
    if (access.isOpen() && !listen.address().isLoopbackAddress()) {
      throw new ConfigException(
          "--listen "
              + listen
              + " is not a loopback address, so authentication is required: set --auth FILE or "
              + "--client-ca FILE");
    }
    try {
      var templates = new ArrayList<UriTemplate>();
      // Only the path counts, so that any host will do.
      templates.add(UriTemplate.ofProxy("https://localhost"));
      config.templates().forEach(each -> templates.add(UriTemplate.parse(each)));
      return new ProxySettings(
          templates,
          config.transports(),
          access,
          new AddressPolicy(config.allow(), config.deny(), OwnAddresses.ofHost()),
          config.limits(),
          config.logTargets());
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }
}
