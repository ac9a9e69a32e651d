package org.vexor.serve.stream.access;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.text.TextLine;

/// Parses the stream token file, whose lines have the form `NAME TOKEN [subscribers=N] [filters=N]
/// [accounts=N]`. Error messages never quote the file, because it holds secrets.
final class TokenFile {
  private static final Pattern LIMIT_PATTERN =
      Pattern.compile("(subscribers|filters|accounts)=([0-9]{1,9})");

  private TokenFile() {}

  /// Parses the text of a token file, and returns the clients, keyed by the digest of their token.
  ///
  /// @param defaults the limits that apply where a line sets none
  /// @throws IllegalArgumentException if a line is invalid; the message has the line number
  static Map<String, AccessControl.Client> parse(String text, StreamLimits defaults) {
    Map<String, AccessControl.Client> clients = new HashMap<>();
    for (TextLine line : TextLine.of(text).toList()) {
      List<String> words = line.words();
      String token = words.size() < 2 ? "" : words.get(1);
      if (!token.matches("[!-~]{16,256}") || LIMIT_PATTERN.matcher(token).matches()) {
        throw line.invalid("expected NAME TOKEN, with a token of 16 to 256 ASCII characters");
      }
      Map<String, Integer> overrides = new HashMap<>();
      for (String word : words.subList(2, words.size())) {
        Matcher limitMatcher = LIMIT_PATTERN.matcher(word);
        if (!limitMatcher.matches()) {
          throw line.invalid("expected subscribers=N, filters=N or accounts=N after the token");
        }
        overrides.put(limitMatcher.group(1), Integer.valueOf(limitMatcher.group(2)));
      }
      var limits =
          new StreamLimits(
              overrides.getOrDefault("subscribers", defaults.subscribers()),
              overrides.getOrDefault("filters", defaults.filters()),
              overrides.getOrDefault("accounts", defaults.accounts()));
      String digest = digest(token);
      if (clients.put(digest, new AccessControl.Client(words.getFirst(), digest, limits)) != null) {
        throw line.invalid("duplicate token");
      }
    }
    return clients;
  }

  /// The SHA-256 digest of a token, in hex. Clients are looked up by digest, so that the timing of
  /// a lookup reveals nothing about a token.
  static String digest(String token) {
    return com.google.common.hash.Hashing.sha256()
        .hashString(token, StandardCharsets.UTF_8)
        .toString();
  }
}
