package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.tls.ClientCertificate;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;

/// Tests a proxy that accepts both client certificates from a trusted CA and keys in its access
/// list.
final class ClientCertificateTest {

  /// Returns an identity with a self-signed certificate, which can also serve as its own CA.
  private static TlsIdentity identity() {
    return TlsIdentity.solanaEphemeral(new SecureRandom());
  }

  @ParameterizedTest
  @EnumSource(HttpVersion.class)
  void rejectsAKeyThatIsNeitherListedNorCertifiedByTheCa(HttpVersion version) throws Exception {
    TlsIdentity certifiedByCa = identity();
    TlsIdentity listedByKey = identity();
    AccessList access =
        AccessList.parse(
            List.of(
                "key node "
                    + HexFormat.of().formatHex(listedByKey.ed25519().orElseThrow().bytes())),
            true);
    TlsOptions tls =
        MasqueLab.serverTls()
            .withTrust(new PeerTrust.Authorities(certifiedByCa.certificates(), true))
            .withClientCertificate(ClientCertificate.REQUESTED);
    try (var lab = new ProxyLab()) {
      MasqueProxy proxy =
          lab.startWithBoundUdp(
              ProxyLab.settings(access, ProxyLimits.DEFAULT), tls, Optional.empty(), "127.0.0.1");
      assertTrue(request(proxy, version, certifiedByCa).isSuccess());
      assertTrue(request(proxy, version, listedByKey).isSuccess());
      assertEquals(407, request(proxy, version, identity()).status());
    }
  }

  @ParameterizedTest
  @EnumSource(HttpVersion.class)
  void namesTheAlertAndConnectsWithARenewedCertificate(HttpVersion version) throws Exception {
    TlsIdentity renewed = identity();
    TlsOptions tls =
        MasqueLab.serverTls()
            .withTrust(new PeerTrust.Authorities(renewed.certificates()))
            .withClientCertificate(ClientCertificate.REQUIRED);
    try (var lab = new ProxyLab()) {
      MasqueProxy proxy =
          lab.startWithBoundUdp(
              ProxyLab.settings(AccessList.parse(List.of(), true), ProxyLimits.DEFAULT),
              tls,
              Optional.empty(),
              "127.0.0.1");
      var template = UriTemplate.ofProxy("https://127.0.0.1:" + proxy.localAddress().getPort());
      try (ProxyClient proxyClient =
          ProxyClient.start(
              ClientOptions.of(template, MasqueLab.clientTls()).withVersions(version))) {
        MasqueClient client = proxyClient.client();
        UdpTunnel tunnel = client.bind((_, _) -> {});
        // Over HTTP/1.1 the alert arrives only after the request was sent.
        Supplier<String> errors = () -> client.status() + "; " + tunnel.state();
        MasqueLab.await(errors, () -> errors.get().contains("certificate_required"));
        client.updateCredentials(
            MasqueLab.clientTls().withIdentity(renewed), client.options().credentials());
        MasqueLab.await(errors, () -> tunnel.state() instanceof TunnelState.Open);
      }
    }
  }

  private static ResponseHead request(MasqueProxy proxy, HttpVersion version, TlsIdentity identity)
      throws Exception {
    UriTemplate template =
        UriTemplate.ofProxy("https://127.0.0.1:" + proxy.localAddress().getPort());
    try (ProxyClient client =
        ProxyClient.start(
            ClientOptions.of(template, MasqueLab.clientTls().withIdentity(identity))
                .withVersions(version))) {
      MasqueLab.await("a connection", () -> client.client().status().version().isPresent());
      var tunnel = new RecordedTunnel();
      client.client().request(BoundRequest.head(template, FieldLines.EMPTY), tunnel);
      return MasqueLab.await(tunnel.head);
    }
  }
}
