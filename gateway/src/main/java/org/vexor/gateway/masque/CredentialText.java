package org.vexor.gateway.masque;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.vexor.base.text.PathResolver;
import org.vexor.masque.client.Credentials;
import org.vexor.masque.proxy.access.CredentialLine;
import org.vexor.runtime.io.TextFile;
import org.vexor.runtime.status.ConfigException;

/// Parses a client's credentials, given inline or as a file. Error messages never contain a secret.
public final class CredentialText {
  private static final String BEARER = "bearer:";

  private CredentialText() {}

  /// Parses `NAME:PASSWORD`, `bearer:TOKEN`, or the path of a file with a line `basic NAME
  /// PASSWORD` or `bearer NAME TOKEN`.
  ///
  /// @throws ConfigException if `text` has none of these forms
  public static Credentials parse(String text) throws ConfigException {
    try {
      Optional<Path> file = file(text);
      if (file.isPresent()) {
        return read(file.get());
      }
      if (text.startsWith(BEARER)) {
        return new Credentials.Bearer(text.substring(BEARER.length()));
      }
      int colon = text.indexOf(':');
      if (colon > 0) {
        return new Credentials.Basic(text.substring(0, colon), text.substring(colon + 1));
      }
      throw new ConfigException(
          "credentials for the MASQUE proxy: expected an existing file, NAME:PASSWORD or bearer:TOKEN");
    } catch (IllegalArgumentException e) {
      throw new ConfigException("credentials: " + e.getMessage(), e);
    }
  }

  /// Parses the percent-encoded user information of a URL (RFC 3986 §3.2.1).
  ///
  /// @throws ConfigException if the encoding is invalid
  static Credentials fromUserInfo(String user) throws ConfigException {
    try {
      String[] parts = user.replace("+", "%2B").split(":", 2);
      return new Credentials.Basic(
          URLDecoder.decode(parts[0], StandardCharsets.UTF_8),
          parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
    } catch (IllegalArgumentException _) {
      // The exception's message would contain part of the credentials.
      throw new ConfigException(
          "credentials: the user information in the proxy URL is not percent-encoded");
    }
  }

  /// The file that `text` names, if it exists.
  static Optional<Path> file(String text) {
    try {
      return Optional.of(PathResolver.PROCESS.resolve(text))
          .filter(each -> Files.exists(each) && !Files.isDirectory(each));
    } catch (InvalidPathException _) {
      return Optional.empty(); // its message would contain the credentials
    }
  }

  /// Reads the first password or token. Keys and digests, as in a proxy's file, are skipped.
  static Credentials read(Path file) throws ConfigException {
    String refused = " has neither 'basic NAME PASSWORD' nor 'bearer NAME TOKEN'";
    int number = 0;
    for (String text : TextFile.lines(file)) {
      number++;
      Optional<CredentialLine> line;
      try {
        line = CredentialLine.parse(text);
      } catch (IllegalArgumentException e) {
        throw new ConfigException(
            "credentials: %s, line %d: %s".formatted(file, number, e.getMessage()), e);
      }
      if (line.isPresent() && line.get().kind() != CredentialLine.Kind.KEY) {
        String secret = line.get().secret();
        if (!secret.startsWith("sha256:")) {
          return line.get().kind() == CredentialLine.Kind.BASIC
              ? new Credentials.Basic(line.get().name(), secret)
              : new Credentials.Bearer(secret);
        }
        refused =
            " has the digest of the secret of '%s', but a client needs the secret itself"
                .formatted(line.get().name());
      }
    }
    throw new ConfigException("credentials: " + file + refused);
  }
}
