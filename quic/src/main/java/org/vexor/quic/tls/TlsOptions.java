package org.vexor.quic.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The TLS configuration of an endpoint.
///
/// @param identity the certificate and key; required for servers
/// @param trust peer verification; a client connection may pin a key instead
/// @param clientCertificate servers only: whether to request a client certificate
/// @param applicationProtocols ALPN names in order of preference, at least one
/// @param resumption clients only: whether to resume sessions; servers always issue tickets
/// @param earlyData whether to send or accept 0-RTT data, which can be replayed; needs resumption
/// @param keyLog a file for the TLS secrets of all connections, for Wireshark; not for production
public record TlsOptions(
    Optional<TlsIdentity> identity,
    PeerTrust trust,
    ClientCertificate clientCertificate,
    List<String> applicationProtocols,
    boolean resumption,
    boolean earlyData,
    Optional<Path> keyLog) {
  /// ALPN of a Solana TPU port.
  public static final String SOLANA_TPU = "solana-tpu";

  /// ALPN of Alpenglow's votor port.
  public static final String SOLANA_VOTOR = "alpenglow-v1";

  public TlsOptions {
    applicationProtocols = List.copyOf(applicationProtocols);
    if (applicationProtocols.isEmpty()) {
      throw new IllegalArgumentException("QUIC needs at least one application protocol (ALPN)");
    }
    if (earlyData && !resumption) {
      throw new IllegalArgumentException(
          "0-RTT data requires session resumption; enable both or neither");
    }
  }

  /// No certificate, and the JVM's trust store.
  public static TlsOptions of(String applicationProtocol) {
    return new TlsOptions(
        Optional.empty(),
        new PeerTrust.SystemAuthorities(),
        ClientCertificate.IGNORED,
        List.of(applicationProtocol),
        true,
        false,
        Optional.empty());
  }

  /// For a TPU client or server: trust by key, the TPU's ALPN, and no 0-RTT because of replays.
  public static TlsOptions solana(TlsIdentity identity) {
    return of(SOLANA_TPU)
        .withIdentity(identity)
        .withTrust(new PeerTrust.AnyKey())
        .withClientCertificate(ClientCertificate.REQUESTED);
  }

  public TlsOptions withIdentity(TlsIdentity newIdentity) {
    return new TlsOptions(
        Optional.of(newIdentity),
        trust,
        clientCertificate,
        applicationProtocols,
        resumption,
        earlyData,
        keyLog);
  }

  public TlsOptions withTrust(PeerTrust newTrust) {
    return new TlsOptions(
        identity, newTrust, clientCertificate, applicationProtocols, resumption, earlyData, keyLog);
  }

  public TlsOptions withClientCertificate(ClientCertificate newClientCertificate) {
    return new TlsOptions(
        identity, trust, newClientCertificate, applicationProtocols, resumption, earlyData, keyLog);
  }

  public TlsOptions withApplicationProtocols(List<String> newApplicationProtocols) {
    return new TlsOptions(
        identity, trust, clientCertificate, newApplicationProtocols, resumption, earlyData, keyLog);
  }

  public TlsOptions withResumption(boolean newResumption, boolean newEarlyData) {
    return new TlsOptions(
        identity,
        trust,
        clientCertificate,
        applicationProtocols,
        newResumption,
        newEarlyData,
        keyLog);
  }

  public TlsOptions withKeyLog(Path file) {
    return new TlsOptions(
        identity,
        trust,
        clientCertificate,
        applicationProtocols,
        resumption,
        earlyData,
        Optional.of(file));
  }
}
