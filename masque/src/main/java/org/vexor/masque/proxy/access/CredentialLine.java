package org.vexor.masque.proxy.access;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A line of a credentials file, in the format that both the proxy and the client read: `KIND NAME
/// SECRET # comment`. `toString` omits the secret.
///
/// @param secret the rest of the line after the name, without the comment; it may contain spaces
/// @param whole the rest of the line after the name, including the comment. It is kept because text
///   that looks like a comment may be part of a password.
public record CredentialLine(Kind kind, String name, String secret, String whole) {
  /// Matches whitespace, including the Unicode spaces that appear in text copied from web pages.
  private static final String SPACES = "[\\h\\s]+";

  private static final Pattern SURROUNDING_SPACES =
      Pattern.compile("^" + SPACES + "|" + SPACES + "$");

  /// Matches a trailing comment. A `#` starts a comment only if it is not adjacent to other text on
  /// either side; otherwise it is part of the secret.
  private static final Pattern COMMENT = Pattern.compile("(?:^|[\\h\\s])#(?:[\\h\\s].*)?$");

  /// The authentication method.
  public enum Kind {
    /// User name and password (RFC 7617).
    BASIC,
    /// A token (RFC 6750).
    BEARER,
    /// The Ed25519 key of the client's certificate.
    KEY
  }

  /// Parses a line.
  ///
  /// @return empty for a blank line or a comment
  /// @throws IllegalArgumentException if it is malformed; the message does not contain the secret
  public static Optional<CredentialLine> parse(String line) {
    String text = SURROUNDING_SPACES.matcher(line).replaceAll("");
    if (text.isEmpty() || text.startsWith("#")) {
      return Optional.empty();
    }
    String[] words = text.split(SPACES, 3);
    String secret = words.length < 3 ? "" : withoutComment(words[2]);
    if (secret.isEmpty()) {
      throw new IllegalArgumentException("expected KIND NAME SECRET");
    }
    String kind = words[0].toUpperCase(Locale.ROOT);
    if (Arrays.stream(Kind.values()).noneMatch(each -> each.name().equals(kind))) {
      throw new IllegalArgumentException("unknown credential type; expected basic, bearer or key");
    }
    if (words[1].indexOf(':') >= 0) {
      throw new IllegalArgumentException("the name '" + words[1] + "' must not contain a colon");
    }
    return Optional.of(new CredentialLine(Kind.valueOf(kind), words[1], secret, words[2]));
  }

  private static String withoutComment(String secretAndComment) {
    Matcher comment = COMMENT.matcher(secretAndComment);
    String beforeComment =
        comment.find() ? secretAndComment.substring(0, comment.start()) : secretAndComment;
    return SURROUNDING_SPACES.matcher(beforeComment).replaceAll("");
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
