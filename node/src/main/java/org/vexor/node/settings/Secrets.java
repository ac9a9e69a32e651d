package org.vexor.node.settings;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.solana.rpc.RpcUrl;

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

  /// A URL up to any trailing punctuation. It has only one slash if it was converted to a path.
  private static final Pattern URL =
      Pattern.compile("(?i)\\b(https?|wss?|nats|tls|grpcs?|socks5h?)://?+(\\S*[^\\s'\",;:)])");

  /// The credentials and the API key of an address with another scheme, or with none.
  private static final Pattern CREDENTIALS =
      Pattern.compile(
          "(?<![\\w.-])[\\w.-]++:(?!/|PASSWORD@)[^\\s']+(?=@)"
              + "|(?<=[?&][\\w-]{0,16}(?i:key|token)=)\\w[^\\s'&:;]*");

  private Secrets() {}

  /// Redacts the keys in a message, and the credentials and API keys of its URLs.
  public static String redact(String message) {
    String text =
        URL.matcher(redactKeys(message))
            .replaceAll(url -> Matcher.quoteReplacement(redactMatch(url)));
    return CREDENTIALS.matcher(text).replaceAll("***");
  }

  /// Replaces each keypair or PEM key with [#KEY_MARKER].
  public static String redactKeys(String text) {
    return KEY.matcher(text).replaceAll(KEY_MARKER);
  }

  /// Redacts an option's value. A URL keeps only its scheme, host and port.
  static String redactValue(String value) {
    return redactKeys(value)
        .replaceFirst("^(.*?://)[^?#]*@", "$1***@")
        .replaceFirst("^[^/]*:[^/]*@", "***@")
        .replaceFirst("(://[^/?#]*)[/?#].+", "$1/***")
        .replaceFirst("\\?.+", "?***");
  }

  private static String redactMatch(MatchResult match) {
    String url = match.group(1) + "://" + match.group(2);
    boolean isSyntaxHint = url.matches(".*[/@\\]]HOST\\b.*");
    // Variables of a URI template are not secret, and neither are parameters that they fill.
    String literal = url.replaceAll("([?&]\\w+=)?\\{[\\w?&,]*}", "");
    // RpcUrl also omits an empty port.
    return isSyntaxHint || redactUrl(literal).replace(":/", "/").equals(literal.replace(":/", "/"))
        ? match.group()
        : redactUrl(url);
  }

  private static String redactUrl(String url) {
    if (url.contains("@")) {
      // The password may contain delimiters that are not percent-encoded.
      return redactValue(url.replaceFirst("://.*@", "://***@"));
    }
    try {
      var parsed = new URI(url);
      return parsed.getHost() == null ? redactValue(url) : RpcUrl.redact(parsed);
    } catch (URISyntaxException _) {
      return redactValue(url);
    }
  }
}
