package org.vexor.node.settings;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.solana.rpc.RpcUrl;

/// Redacts the secrets in text that quotes the user's input, such as a key that was given instead
/// of its file. Secrets are recognized by their syntax, so a bare password or token is not.
public final class Secrets {
  /// A keypair in base64, in base58 or hex, or as a byte array that the shell may have split. A
  /// word with a file extension is kept, since files are often named after a signature.
  private static final Pattern KEYPAIR =
      Pattern.compile(
          "[\\p{Alnum}+/]{86}=="
              + "|(?<!\\p{Alnum})\\p{Alnum}{80,}+(?!\\.\\p{Alnum})"
              + "|(?<!\\d)\\d{1,3}(?:(?:[,'\\s]|\\\\[nrt])++\\d{1,3}\\b){31,}+");

  /// A URL up to any trailing punctuation. It has only one slash if it was converted to a path.
  private static final Pattern URL =
      Pattern.compile("(?i)\\b(https?|wss?|nats|tls)://?+(\\S*[^\\s'\",;:)])");

  private Secrets() {}

  /// Redacts the keypairs in a message, and the credentials and API keys of its URLs.
  public static String redact(String message) {
    return URL.matcher(redactKeypairs(message))
        .replaceAll(
            url -> Matcher.quoteReplacement(redactUrl(url.group(1) + "://" + url.group(2))));
  }

  /// Redacts an option's value. A URL keeps only its scheme, host and port.
  static String redactValue(String value) {
    return redactKeypairs(value)
        .replaceFirst("^(.*?://)[^?#]*@", "$1***@")
        .replaceFirst("^[^/]*:[^/]*@", "***@")
        .replaceFirst("(://[^/?#]*)[/?#].+", "$1/***")
        .replaceFirst("\\?.+", "?***");
  }

  private static String redactKeypairs(String text) {
    return KEYPAIR.matcher(text).replaceAll("***");
  }

  private static String redactUrl(String url) {
    boolean isSyntaxHint = url.matches(".*[/@\\]]HOST\\b.*");
    if (isSyntaxHint) {
      return url;
    }
    if (url.contains("@")) {
      // The password may contain delimiters that are not percent-encoded.
      return redactValue(url.replaceFirst("://.*@", "://***@"));
    }
    // The expressions of a URI template are not valid in a URI.
    int end = url.contains("{") ? url.indexOf('{') : url.length();
    try {
      var parsed = new URI(url.substring(0, end));
      return parsed.getHost() == null || url.indexOf('=', end) >= 0
          ? redactValue(url)
          : RpcUrl.redact(parsed) + url.substring(end);
    } catch (URISyntaxException _) {
      return redactValue(url);
    }
  }
}
