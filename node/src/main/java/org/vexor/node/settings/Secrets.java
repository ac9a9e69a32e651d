package org.vexor.node.settings;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.text.Urls;

/// Redacts the secrets in text that quotes the user's input, such as a key that was given instead
/// of its file. Secrets are recognized by their syntax, so a bare password or seed is not.
public final class Secrets {
  /// The replacement of a key.
  public static final String KEY_MARKER = "<secret key>";

  /// Between the numbers of a byte array, which may be split by the shell, quoted and escaped.
  private static final String SEPARATOR = "(?:[,'\\s]|\\\\[nrt])";

  private static final Pattern KEY =
      Pattern.compile(
          String.join(
              "|",
              "(?s:-{3,6}BEGIN [A-Z ]*(?:KEY|JWT|SEED)-(?:.*END [A-Z ]+-+|.*))",
              // Base64, which may be wrapped, or have lost a slash in the conversion to a path.
              "[\\p{Alnum}+/\\\\\\n]{80,90}==",
              // Base58 or hex. With an extension, it is likely a file named after a signature.
              "(?<!\\p{Alnum})\\p{Alnum}{80,}+(?!\\.\\p{Alnum})",
              "(?:\\[%1$s*+)?(?<!\\d)\\d{1,3}(?:%1$s++\\d{1,3}\\b){31,}+(?:%1$s*+])?"
                  .formatted(SEPARATOR)));

  /// A URL up to any trailing punctuation, except that of a shred source. It has only one slash if
  /// it was converted to a path, and is recognized by `USER:PASSWORD@`, `HOST:PORT/` or a query if
  /// it has no scheme.
  private static final Pattern URL =
      Pattern.compile(
          "(?i)(?:\\b(?!udp:|file:)(?<scheme>[a-z][a-z0-9]*+(?=://)|https?|wss?|nats|tls)://?+"
              + "|(?<![^\\s'\"=(])(?!\\S*://)(?=[\\w.-]++:[^\\s']+@|[^\\s']*@[\\w.-]++:\\d|[\\w.-]++(?::\\d++/|[^\\s']*\\?[\\w-]++=)))"
              + "(?<rest>\\S*[^\\s'\",;:)])");

  /// A placeholder in a message that shows the syntax of a URL.
  private static final Pattern SYNTAX_HINT = Pattern.compile("(?:^|[@\\]])HOST\\b");

  private Secrets() {}

  /// Redacts the keys in a message, and all but the scheme, host and port of its URLs.
  public static String redact(String message) {
    return URL.matcher(redactKeys(message))
        .replaceAll(url -> Matcher.quoteReplacement(redactMatch(url)));
  }

  /// Replaces each keypair or PEM key with [#KEY_MARKER].
  public static String redactKeys(String text) {
    return KEY.matcher(text).replaceAll(KEY_MARKER);
  }

  private static String redactMatch(MatchResult match) {
    String rest = match.group("rest");
    String url = match.group("scheme") == null ? rest : match.group("scheme") + "://" + rest;
    String redacted = Urls.redact(url);
    return redacted.equals(url) || SYNTAX_HINT.matcher(rest).find() ? match.group() : redacted;
  }
}
