package org.vexor.masque.proxy.access;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.vexor.masque.http.FieldLines;
import org.vexor.quic.tls.PeerIdentity;

/// The clients that a proxy knows. Immutable; a change of the file makes another one.
public final class AccessList {
  static final List<String> FIELDS = List.of("proxy-authorization", "authorization");

  /// As long as any header that HTTP/3 lets through.
  private static final int LONGEST_FIELD = 8_192;

  private final boolean open;
  private final boolean authorities;
  private final List<Credential> credentials;

  /// Names by the digests of keys, which are no secrets, and may be those of a whole cluster.
  private final Map<String, String> keys = new HashMap<>();

  private AccessList(boolean open, boolean authorities, List<Credential> credentials) {
    this.open = open;
    this.authorities = authorities;
    this.credentials = List.copyOf(credentials);
    credentials.stream()
        .filter(each -> each.kind() == CredentialLine.Kind.KEY)
        .forEach(each -> keys.put(each.digest(), each.name()));
  }

  /// Lets everybody in. For loopback addresses only.
  public static AccessList everybody() {
    return new AccessList(true, false, List.of());
  }

  /// From the lines of a file, of the form that the package's page shows.
  ///
  /// @param authorities whether TLS has accepted clients' certificates by an authority, which then
  ///   is enough to be let in
  /// @throws IllegalArgumentException when a line is of another form; the message has its number
  ///   and no secrets
  public static AccessList parse(List<String> lines, boolean authorities) {
    var credentials = new ArrayList<Credential>();
    for (int i = 0; i < lines.size(); i++) {
      try {
        CredentialLine.parse(lines.get(i)).map(Credential::of).ifPresent(credentials::addAll);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    return new AccessList(false, authorities, credentials);
  }

  /// Whether a certificate of a client may be of use, so that TLS has to ask for one.
  public boolean usesKeys() {
    return !keys.isEmpty();
  }

  /// Whether everybody is let in.
  public boolean isOpen() {
    return open;
  }

  /// How many credentials there are.
  public int size() {
    return credentials.size();
  }

  /// Judges a request.
  public AccessDecision judge(FieldLines fields, PeerIdentity peer) {
    if (open) {
      return new AccessDecision.Granted("");
    }
    if (authorities && !peer.untrustedIssuer() && !peer.certificates().isEmpty()) {
      return new AccessDecision.Granted(
          peer.certificates().getFirst().getSubjectX500Principal().getName());
    }
    Optional<String> byKey =
        peer.ed25519()
            .map(key -> HexFormat.of().formatHex(Credential.sha256(key.bytes())))
            .flatMap(digest -> Optional.ofNullable(keys.get(digest)));
    if (byKey.isPresent()) {
      return new AccessDecision.Granted(byKey.get());
    }
    for (String name : FIELDS) {
      List<String> values = fields.values(name);
      if (!values.isEmpty()) {
        return byField(values)
            .<AccessDecision>map(AccessDecision.Granted::new)
            .orElseGet(AccessDecision.Wrong::new);
      }
    }
    return new AccessDecision.Missing();
  }

  private Optional<String> byField(List<String> values) {
    String value = values.getFirst();
    int space = value.indexOf(' ');
    if (values.size() != 1 || space < 0 || value.length() > LONGEST_FIELD) {
      return Optional.empty();
    }
    String secret = value.substring(space + 1).strip();
    return switch (value.substring(0, space).toLowerCase(Locale.ROOT)) {
      case "bearer" ->
          find(
              CredentialLine.Kind.BEARER,
              Optional.empty(),
              secret.getBytes(StandardCharsets.UTF_8));
      case "basic" -> basic(secret);
      default -> Optional.empty();
    };
  }

  private Optional<String> basic(String encoded) {
    try {
      String decoded = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
      int colon = decoded.indexOf(':');
      return colon < 0
          ? Optional.empty()
          : find(
              CredentialLine.Kind.BASIC,
              Optional.of(decoded.substring(0, colon)),
              decoded.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// The name that a secret belongs to. Looks at all credentials in any case, so that the time
  /// taken says nothing of which one was nearly right.
  private Optional<String> find(CredentialLine.Kind kind, Optional<String> name, byte[] secret) {
    byte[] digest = Credential.sha256(secret);
    Optional<String> found = Optional.empty();
    for (Credential each : credentials) {
      boolean named = name.isEmpty() || name.get().equals(each.name());
      boolean matches = each.matches(kind, digest);
      if (matches && named) {
        found = Optional.of(each.name());
      }
    }
    return found;
  }
}
