package org.vexor.serve.stream.nats;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.NatsServerPool;
import io.nats.client.impl.SocketDataPortWithWriteTimeout;
import io.nats.client.support.NatsUri;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.LoopbackRelay;
import org.vexor.base.net.Target;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.runtime.io.FileFailure;

/// Opens NATS connections, with TLS host name verification and HTTP proxy support. The NATS client
/// library does not verify host names, so this class gives it a custom transport, [VerifyingPort].
/// If [Connector#SYSTEM] selects a proxy, the connection goes through a relay on the loopback
/// interface, because the library cannot use an already connected socket. Thread-safe.
final class NatsConnector {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final List<NatsUri> servers = new ArrayList<>();
  private final Optional<NatsConfig.Certificate> certificate;

  /// Creates the client options for one connection attempt, without a server URL, which the
  /// connector adds.
  interface OptionsFactory {
    Options.Builder create() throws IOException;
  }

  /// Validates the URLs and the client certificate.
  ///
  /// @throws IOException if a URL or the certificate is invalid
  NatsConnector(List<URI> urls, Optional<NatsConfig.Certificate> certificate) throws IOException {
    this.certificate = certificate;
    if (certificate.isPresent()) {
      var _ = mutualTls(certificate.get());
    }
    try {
      for (URI url : urls) {
        servers.add(new NatsUri(url));
      }
    } catch (URISyntaxException _) {
      // The exception is dropped because its message may contain the password.
      throw new IOException("--nats: expected a URL such as nats://USER:PASSWORD@HOST:4222");
    }
  }

  /// Connects to the first server that accepts the connection. Tries each server once, in random
  /// order.
  Connection connect(OptionsFactory options) throws IOException, InterruptedException {
    var shuffled = new ArrayList<>(servers);
    Collections.shuffle(shuffled);
    var failures = new ArrayList<String>();
    for (NatsUri server : shuffled) {
      var target = new Target(server.getHost(), server.getPort(), Target.Kind.STREAM);
      var attempt = new AttemptState(target, server.getScheme().equalsIgnoreCase("opentls"));
      try {
        return connect(server, attempt, options.create());
      } catch (IOException e) {
        // The library's message contains a URL that may include the password or point to the
        // loopback relay. Replace that URL with the server's host and port.
        String reason =
            String.valueOf(e.getMessage())
                .replaceAll("\\[?\\w+://\\S*", Matcher.quoteReplacement(target.authority()));
        failures.add(Objects.requireNonNullElse(attempt.tlsFailure, reason));
      }
    }
    throw new IOException(String.join("; ", failures));
  }

  private Connection connect(NatsUri server, AttemptState attempt, Options.Builder options)
      throws IOException, InterruptedException {
    options
        .connectionTimeout(TIMEOUT)
        .serverPool(attempt)
        .dataPortType(VerifyingPort.class.getName());
    if (certificate.isPresent()) {
      options.sslContext(mutualTls(certificate.get()));
    } else if (!attempt.skipsVerification && servers.stream().anyMatch(NatsUri::isSecure)) {
      try {
        options.secure(); // one TLS URL makes TLS mandatory for all servers
      } catch (NoSuchAlgorithmException e) {
        throw new IOException("TLS is not available in this JDK", e);
      }
    }
    Optional<HttpProxy> proxy = Connector.SYSTEM.route(attempt.target);
    if (proxy.isEmpty()) {
      return Nats.connect(options.server(server.toString()).build());
    }
    try (var relay = LoopbackRelay.open(Connector.of(_ -> proxy), attempt.target, TIMEOUT)) {
      URI url = server.getUri();
      String userInfo = url.getRawUserInfo() == null ? "" : url.getRawUserInfo() + "@";
      String relayUrl = url.getScheme() + "://" + userInfo + relay.authority() + url.getRawPath();
      return Nats.connect(options.server(relayUrl).build());
    }
  }

  /// Creates the TLS context with the client certificate. The files are read again for each
  /// connection, so that a renewed certificate takes effect.
  private static SSLContext mutualTls(NatsConfig.Certificate files) throws IOException {
    try {
      TlsIdentity identity = TlsIdentity.fromPem(files.chain(), files.key());
      var keyManager = new AdvancedTlsX509KeyManager();
      keyManager.updateIdentityCredentials(
          identity.certificates().toArray(X509Certificate[]::new), identity.privateKey());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {keyManager}, null, null);
      return context;
    } catch (IllegalArgumentException | UncheckedIOException e) {
      throw new IOException("--nats-cert: " + FileFailure.explain(e), e);
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS is not available in this JDK", e);
    }
  }

  /// A server pool that carries the state of one connection attempt: it passes the target to the
  /// [VerifyingPort], and a TLS failure back to the connector. The library creates the port by
  /// reflection and gives it only the options, so the state must be stored in one of the options.
  private static final class AttemptState extends NatsServerPool {
    private final Target target;

    /// True for an `opentls://` URL, which asks for TLS without certificate verification.
    private final boolean skipsVerification;

    private volatile @Nullable String tlsFailure;

    private AttemptState(Target target, boolean skipsVerification) {
      this.target = target;
      this.skipsVerification = skipsVerification;
    }
  }

  /// The library's socket transport, extended to verify the server's certificate against the
  /// configured host name.
  public static final class VerifyingPort extends SocketDataPortWithWriteTimeout {
    private @Nullable Options options;

    @Override
    public void afterConstruct(Options clientOptions) {
      super.afterConstruct(clientOptions);
      options = clientOptions;
    }

    @Override
    public void upgradeToSecure() throws IOException {
      Options clientOptions = Objects.requireNonNull(options);
      var attempt = (AttemptState) clientOptions.getServerPool();
      host = attempt.target.host();
      if (attempt.skipsVerification) {
        super.upgradeToSecure();
        return;
      }
      try {
        socket = Connector.startTls(socket, attempt.target, clientOptions.getSslContext(), TIMEOUT);
      } catch (IOException e) {
        attempt.tlsFailure = "TLS handshake with " + attempt.target + " failed: " + e.getMessage();
        throw e;
      }
      in = socket.getInputStream();
      out = socket.getOutputStream();
      isSecure = true;
    }
  }
}
