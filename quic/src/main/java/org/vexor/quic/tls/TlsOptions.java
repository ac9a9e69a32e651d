package org.vexor.quic.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// The TLS configuration of an endpoint.
///
/// @param identity the endpoint's certificate and key; required for servers
/// @param trust how the peer's certificate is verified; with key-based trust, each client
///   connection may also pin a key
/// @param clientCertificate whether a server requests a client certificate; ignored by clients
/// @param applicationProtocols the ALPN names in order of preference, at least one
/// @param resumption whether a client resumes sessions; servers always issue session tickets
/// @param earlyData whether to send or accept 0-RTT data, which an attacker can replay; requires
///   `resumption`
/// @param keyLog a file to which the TLS secrets of all connections are written, so that Wireshark
///   can decrypt them; not for production
@API(status = API.Status.STABLE)
public record TlsOptions(
    Optional<TlsIdentity> identity,
    PeerTrust trust,
    ClientCertificate clientCertificate,
    List<String> applicationProtocols,
    boolean resumption,
    boolean earlyData,
    Optional<Path> keyLog) {
  /// The ALPN name of a Solana validator's transaction port (TPU).
  public static final String SOLANA_TPU = "solana-tpu";

  /// The ALPN name of votor, the voting protocol of Solana's Alpenglow consensus.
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

  /// Returns options for this ALPN name that have no identity and trust the JVM's trust store.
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

  /// Returns options for a TPU client or server. They accept any Ed25519 key, and disable 0-RTT
  /// data because it could be replayed.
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
