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
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.tls.ClientCertificate;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.status.ConfigException;

/// Converts a [ProxyConfig] into the options and settings of the proxy library.
public final class ProxySetup {
  private static final int MAX_LINK_MBPS = 10_000;

  private ProxySetup() {}

  /// The listen address.
  ///
  /// @throws ConfigException if it is missing or invalid
  public static Endpoint listen(ProxyConfig config) throws ConfigException {
    String text =
        config
            .listen()
            .orElseThrow(
                () ->
                    new ConfigException(
                        "no listen address: set --listen ADDR:PORT, or listen in [proxy]"));
    return ConfigException.parse("--listen " + text, () -> Endpoint.parse(text));
  }

  /// The options that are fixed at start-up.
  ///
  /// @throws ConfigException if a file is unusable, or there is no certificate
  public static ProxyOptions options(ProxyConfig config) throws ConfigException {
    return options(config, new CredentialLoader(Optional.empty()), ProxyCertificate.open(config));
  }

  /// The options that are fixed at start-up, with a certificate that the caller keeps reloading.
  ///
  /// @throws ConfigException if a file is unusable
  public static ProxyOptions options(
      ProxyConfig config, CredentialLoader credentials, ProxyCertificate certificate)
      throws ConfigException {
    return options(
        config, credentials.read(config), TlsOptions.of("h3").withIdentity(certificate.identity()));
  }

  /// Checks the settings of [#options] and [#packets], without creating a CA or an interface.
  ///
  /// @return the options, without an identity if the certificate is self-signed
  public static ProxyOptions validate(ProxyConfig config) throws ConfigException {
    TlsOptions tls = TlsOptions.of("h3");
    TlsIdentity certificate = ProxyCertificate.validate(config);
    if (config.selfSigned().isEmpty()) {
      tls = tls.withIdentity(certificate);
    }
    ProxyOptions options = options(config, AccessList.allowAll(), tls);
    if (!config.ip().pool().isEmpty()) {
      ConfigException.parse(
          "--ip-pool", () -> new IpPool(config.ip().pool(), config.ip().addressesPerClient()));
    }
    return options;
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
          config.name(), listen, tls, config.cores(), true, true, quic(config), packets(config));
    } catch (IllegalArgumentException | UncheckedIOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private static EndpointOptions quic(ProxyConfig config) throws ConfigException {
    if (config.linkMbps() > MAX_LINK_MBPS) {
      throw new ConfigException(
          "link_mbps = %d: must be at most %d".formatted(config.linkMbps(), MAX_LINK_MBPS));
    }
    EndpointOptions quic =
        ProxyOptions.quic(config.limits().streamsPerConnection())
            .withPathMtu(config.packetBytes(), true);
    return config.linkMbps() == 0
        ? quic
        : quic.withLinkCapacity(config.linkMbps() * 1_000_000L / Byte.SIZE);
  }

  private static Selection packets(ProxyConfig config) throws ConfigException {
    Selection selection = ProxyOptions.packets(listen(config), config.backend());
    // AF_XDP would serve only one core.
    if (config.cores() > 1 && config.backend() == BackendPreference.AUTO) {
      selection =
          selection.withPreference(BackendPreference.UDP, "several cores default to UDP sockets");
    }
    return config.networkInterface().map(selection::withInterface).orElse(selection);
  }

  /// Creates the CONNECT-IP service and its interface; empty if it is disabled.
  ///
  /// @param certificate provides the proxy's addresses, which are excluded from the routes
  /// @throws ConfigException if the interface or NAT cannot be set up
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

  /// The settings that can be reloaded, read with a loader that remembers credentials from a pipe.
  ///
  /// @throws ConfigException if a file is unusable, or a public listener has no authentication
  public static ProxySettings settings(ProxyConfig config, CredentialLoader credentials)
      throws ConfigException {
    Endpoint listen = listen(config);
    AccessList access = credentials.read(config);
    if (access.isOpen() && !listen.address().isLoopbackAddress()) {
      throw new ConfigException(
          "--listen "
              + listen
              + " is not a loopback address, so authentication is required: set --auth FILE or "
              + "--client-ca FILE");
    }
    try {
      var templates = new ArrayList<UriTemplate>();
      // Only the path is matched, so any host will do.
      templates.add(UriTemplate.ofProxy("https://localhost"));
      config.templates().forEach(each -> templates.add(UriTemplate.parse(each)));
      return ProxySettings.of(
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
