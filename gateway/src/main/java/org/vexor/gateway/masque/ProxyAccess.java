package org.vexor.gateway.masque;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.status.ConfigException;

/// The connection settings of a MASQUE client, as the user wrote them.
///
/// @param proxy `https://HOST:PORT`, `HOST:PORT` or a URI template; `NAME:PASSWORD@` before HOST
///   applies if `auth` is empty
/// @param ca PEM file with the CAs of the proxy's certificate; by default the JVM's and system's
/// @param key the proxy's pinned Ed25519 key as 64 hexadecimal digits, instead of a CA
/// @param auth credentials, in the form of [CredentialText]
/// @param clientCert PEM file with the client's certificate chain
/// @param clientKey PEM file with the client's private key
/// @param http the allowed HTTP versions (`3`, `2`, `1.1`); empty for all
public record ProxyAccess(
    String proxy,
    Optional<Path> ca,
    Optional<String> key,
    Optional<String> auth,
    Optional<Path> clientCert,
    Optional<Path> clientKey,
    List<String> http) {
  private static final String SCHEME = "https://";

  /// A URL with credentials, as curl accepts it: `https://NAME:PASSWORD@HOST:PORT`.
  private static final Pattern WITH_USER =
      Pattern.compile("(?i:https)://(?<user>[^/{@]*)@(?<rest>[^@]*)");

  public ProxyAccess {
    http = List.copyOf(http);
  }

  /// The defaults for a proxy address.
  public static ProxyAccess of(String proxy) {
    return new ProxyAccess(
        proxy,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /// Validates the settings and reads their files.
  ///
  /// @throws ConfigException if a value is invalid or a file cannot be read
  public ClientOptions options() throws ConfigException {
    try {
      String url = proxy.contains("://") ? proxy : SCHEME + proxy;
      Matcher withUser = WITH_USER.matcher(url);
      if (url.indexOf('@') >= 0 && !withUser.matches()) {
        // The URL parser's message would contain the password.
        throw new ConfigException(
            "invalid proxy URL: expected https://NAME:PASSWORD@HOST:PORT; in the name and password encode / as %2F, @ as %40 and % as %25");
      }
      UriTemplate template =
          UriTemplate.ofProxy(withUser.matches() ? SCHEME + withUser.group("rest") : url);
      ClientOptions options = ClientOptions.of(template, tls());
      if (auth.isPresent()) {
        options = options.withCredentials(CredentialText.parse(auth.get()));
      } else if (withUser.matches()) {
        options = options.withCredentials(CredentialText.fromUserInfo(withUser.group("user")));
      }
      return http.isEmpty() ? options : options.withVersions(versions());
    } catch (IllegalArgumentException | UncheckedIOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private TlsOptions tls() throws ConfigException {
    TlsOptions tls = TlsOptions.of(HttpVersion.HTTP_3.alpn());
    if (key.isPresent() && ca.isPresent()) {
      throw new ConfigException("a pinned proxy key and a CA file are mutually exclusive");
    }
    if (key.isPresent()) {
      tls = tls.withTrust(new PeerTrust.PinnedKey(parsePinnedKey(key.get())));
    } else if (ca.isPresent()) {
      try {
        tls = tls.withTrust(PeerTrust.authorities(ca.get()));
      } catch (UncheckedIOException e) {
        throw new ConfigException("CA of the MASQUE proxy: " + e.getMessage(), e);
      }
    }
    if (clientCert.isPresent() != clientKey.isPresent()) {
      throw new ConfigException("--cert and --key must be given together");
    }
    return clientCert.isPresent()
        ? tls.withIdentity(TlsIdentity.fromPem(clientCert.get(), clientKey.orElseThrow()))
        : tls;
  }

  private static Ed25519Key parsePinnedKey(String digits) throws ConfigException {
    try {
      return Ed25519Key.of(HexFormat.of().parseHex(digits));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          "invalid proxy key '"
              + digits
              + "': expected an Ed25519 public key as 64 hexadecimal digits",
          e);
    }
  }

  private HttpVersion[] versions() throws ConfigException {
    var chosen = new ArrayList<HttpVersion>();
    for (String word : http) {
      chosen.add(
          switch (word) {
            case "3" -> HttpVersion.HTTP_3;
            case "2" -> HttpVersion.HTTP_2;
            case "1.1" -> HttpVersion.HTTP_1_1;
            default ->
                throw new ConfigException(
                    "HTTP version '" + word + "' is not supported; use 3, 2 or 1.1");
          });
    }
    return chosen.toArray(HttpVersion[]::new);
  }

  /// Omits the credentials.
  @Override
  public String toString() {
    return proxy.substring(proxy.lastIndexOf('@') + 1);
  }
}
