package org.vexor.base.text;

import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Formats URLs for display. Any part but the scheme, the host and the port may be a secret.
public final class Urls {
  /// A comma that cannot be part of a password, a path or a query.
  private static final String SEPARATOR = ",(?=\\w+://)|(?<=@[\\w.-]{1,253}:\\d{1,5}),";

  private static final Pattern PARTS = Pattern.compile("(?s)([\\w+.-]+://)?(.*@)?([^/?#]*/?)(.*)");

  private Urls() {}

  /// Replaces the user information, path, query and fragment with `***`.
  ///
  /// @param urls one URL or a comma-separated list; each may be malformed or lack its scheme
  public static String redact(String urls) {
    return Arrays.stream(urls.split(SEPARATOR, -1))
        .map(
            url ->
                PARTS.matcher(url).replaceFirst(parts -> Matcher.quoteReplacement(redact(parts))))
        .collect(Collectors.joining(","));
  }

  private static String redact(MatchResult parts) {
    String scheme = parts.group(1) == null ? "" : parts.group(1);
    String user = parts.group(2);
    // The delimiter may be in a password, or the @ in a path or query, so the host is unknown.
    if (user != null && user.matches("(?s).*[/?#].*")) {
      return scheme + "***";
    }
    String host =
        parts.group(4).isEmpty() ? parts.group(3) : parts.group(3).replaceFirst("/?$", "/***");
    return scheme + (user == null ? "" : "***@") + host;
  }

  /// Like [#redact], but keeps a file path, which does not begin with a qualified host name.
  public static String redactUnlessPath(String text) {
    return text.matches("([.~]*|[\\w-]+)/.*") ? text : redact(text);
  }
}
