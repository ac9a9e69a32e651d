package org.vexor.masque.proxy.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.vexor.base.Digests;
import org.vexor.masque.proxy.access.CredentialLine.Kind;

/// A password, token or key that admits a client, stored as a digest.
final class Credential {
  private static final String HASH_PREFIX = "sha256:";
  private static final int KEY_HEX_DIGITS = 64;

  /// Matches password hashes in the unsupported formats of crypt(3), htpasswd and LDAP. These are
  /// rejected, because a hash would otherwise be treated as a plain password, and anyone who knew
  /// the hash could log in.
  private static final Pattern UNSUPPORTED_HASH =
      Pattern.compile(
          "\\$(apr1|1|2[abxy]?|5|6|7|g?y|md5|sha1|scrypt|pbkdf2[\\w-]*|argon2\\w+)\\$\\S{20,}"
              + "|(?i:\\{(S?SHA\\d*|S?MD5|CRYPT|BCRYPT|ARGON2\\w*|PBKDF2[\\w-]*)})\\S{13,}"
              + "|(?i:md5|sha-?(1|384|512)|sha-256):\\p{XDigit}{32,}");

  private final Kind kind;
  private final String name;

  /// The SHA-256 digest of the secret. Comparing digests takes the same time regardless of the
  /// secrets' lengths.
  private final byte[] digest;

  private Credential(Kind kind, String name, byte[] digest) {
    this.kind = kind;
    this.name = name;
    this.digest = digest;
  }

  /// Returns the credentials that a line defines. A line with a password can define more than one:
  ///
  /// - If a plain password is followed by a comment, it is accepted both with and without the
  ///   comment, because older releases treated the comment as part of the password.
  /// - If Unicode normalization changes the name or the password, the normalized form is accepted
  ///   too.
  ///
  /// @throws IllegalArgumentException if the secret is malformed; the message does not contain the
  ///   secret
  static List<Credential> of(CredentialLine line) {
    Credential withoutComment = of(line.kind(), line.name(), line.secret());
    boolean mayIncludeComment =
        line.kind() == Kind.BASIC
            && !line.whole().equals(line.secret())
            && !isHashed(line.secret());
    var accepted = new ArrayList<>(List.of(withoutComment));
    if (mayIncludeComment) {
      accepted.add(of(line.kind(), line.name(), line.whole()));
    }
    String name = normalize(line.name());
    String secret = normalize(line.secret());
    if (line.kind() == Kind.BASIC && !(name.equals(line.name()) && secret.equals(line.secret()))) {
      accepted.add(of(line.kind(), name, secret));
    }
    return accepted;
  }

  /// Returns `text` in the normalized form that clients send, with composed accents (NFC) and ASCII
  /// spaces (RFC 8265 §4.2.2).
  private static String normalize(String text) {
    return Normalizer.normalize(text.replaceAll("\\p{Zs}", " "), Normalizer.Form.NFC);
  }

  private static boolean isHashed(String secret) {
    return secret.regionMatches(true, 0, HASH_PREFIX, 0, HASH_PREFIX.length());
  }

  private static Credential of(Kind kind, String name, String secret) {
    if (kind == Kind.KEY) {
      if (secret.length() != KEY_HEX_DIGITS) {
        throw new IllegalArgumentException("the key of '" + name + "' is not 64 hex digits");
      }
      return new Credential(kind, name, sha256(parseHex(name, secret)));
    }
    if (UNSUPPORTED_HASH.matcher(secret).matches()) {
      throw new IllegalArgumentException(
          "'%s' has an unsupported hash; use the password, or sha256: and 64 hex digits"
              .formatted(name));
    }
    byte[] digest =
        isHashed(secret)
            ? parseHex(name, secret.substring(HASH_PREFIX.length()))
            : sha256(secret.getBytes(StandardCharsets.UTF_8));
    if (digest.length != sha256(digest).length) {
      throw new IllegalArgumentException(
          "the digest of '" + name + "' is not sha256: and 64 hex digits");
    }
    return new Credential(kind, name, digest);
  }

  /// Decodes hexadecimal digits. `name` is the credential's name, for the error message.
  private static byte[] parseHex(String name, String digits) {
    try {
      return HexFormat.of().parseHex(digits.toLowerCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("the secret of '" + name + "' is not hexadecimal", e);
    }
  }

  static byte[] sha256(byte[] secret) {
    return Digests.sha256().digest(secret);
  }

  Kind kind() {
    return kind;
  }

  /// The digest in hexadecimal.
  String digest() {
    return HexFormat.of().formatHex(digest);
  }

  String name() {
    return name;
  }

  /// Returns whether the kind and digest equal this credential's. The digests are compared in
  /// constant time.
  boolean matches(Kind otherKind, byte[] otherDigest) {
    boolean isSameDigest = MessageDigest.isEqual(digest, otherDigest);
    return isSameDigest && kind == otherKind;
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
