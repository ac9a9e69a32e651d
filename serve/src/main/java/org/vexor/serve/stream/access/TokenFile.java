package org.vexor.serve.stream.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses lines of `NAME TOKEN [subscribers=N] [filters=N] [accounts=N]`. Errors never quote the
/// file.
final class TokenFile {
  private static final Pattern LIMIT =
      Pattern.compile("(subscribers|filters|accounts)=([0-9]{1,9})");

  private TokenFile() {}

  /// The clients by the digest of their token.
  static Map<String, AccessControl.Client> parse(List<String> lines, StreamLimits defaults)
      throws IOException {
    Map<String, AccessControl.Client> clients = new HashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      String[] words = lines.get(i).strip().split("\\s+", -1);
      if (words[0].isEmpty() || words[0].startsWith("#")) {
        continue;
      }
      if (words.length < 2
          || !words[1].matches("[!-~]{16,256}")
          || LIMIT.matcher(words[1]).matches()) {
        throw invalid(i, "expected NAME TOKEN, with a token of 16 to 256 ASCII characters");
      }
      Map<String, Integer> given = new HashMap<>();
      for (int at = 2; at < words.length; at++) {
        Matcher limit = LIMIT.matcher(words[at]);
        if (!limit.matches()) {
          throw invalid(i, "expected subscribers=N, filters=N or accounts=N after the token");
        }
        given.put(limit.group(1), Integer.valueOf(limit.group(2)));
      }
      var limits =
          new StreamLimits(
              given.getOrDefault("subscribers", defaults.subscribers()),
              given.getOrDefault("filters", defaults.filters()),
              given.getOrDefault("accounts", defaults.accounts()));
      String digest = digest(words[1]);
      if (clients.put(digest, new AccessControl.Client(words[0], digest, limits)) != null) {
        throw invalid(i, "duplicate token");
      }
    }
    return clients;
  }

  private static IOException invalid(int index, String problem) {
    return new IOException("line " + (index + 1) + ": " + problem);
  }

  /// Lookups use the digest, so that their timing reveals nothing about a token.
  static String digest(String token) {
    return com.google.common.hash.Hashing.sha256()
        .hashString(token, StandardCharsets.UTF_8)
        .toString();
  }
}
