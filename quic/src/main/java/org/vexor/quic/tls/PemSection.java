package org.vexor.quic.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.text.UserFile;

/// What stands between a BEGIN and its END in a PEM text (RFC 7468). Text around sections means
/// nothing.
///
/// @param label such as `CERTIFICATE`
/// @param encrypted whether a password is needed, by the headers of RFC 1421 or by the label
/// @param text in base64
record PemSection(String label, boolean encrypted, String text) {
  private static final Pattern SECTION =
      Pattern.compile("-----BEGIN ([^-\r\n]*)-----(.*?)-----END \\1-----", Pattern.DOTALL);

  /// Lines `Name: value` before the content, such as OpenSSL's older form of encryption has.
  private static final Pattern HEADERS = Pattern.compile("^\\s*(?:[\\w-]+:[^\r\n]*\\s+)+");

  /// What it says.
  ///
  /// @throws IllegalArgumentException when it is damaged
  byte[] content() {
    try {
      return Base64.getMimeDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("invalid base64 in the " + label + " block", e);
    }
  }

  /// The sections of a file's content, in order; none if it is not PEM.
  static List<PemSection> parse(byte[] content) {
    var sections = new ArrayList<PemSection>();
    Matcher found = SECTION.matcher(UserFile.decodeLeniently(content));
    while (found.find()) {
      String label = found.group(1).strip();
      Matcher headers = HEADERS.matcher(found.group(2));
      boolean headed = headers.find();
      boolean encrypted =
          label.startsWith("ENCRYPTED") || (headed && headers.group().contains("ENCRYPTED"));
      String body = headed ? found.group(2).substring(headers.end()) : found.group(2);
      sections.add(new PemSection(label, encrypted, body));
    }
    return sections;
  }

  /// @throws UncheckedIOException if the file cannot be read
  static byte[] bytes(Path file) {
    try {
      return UserFile.PEM.bytes(file);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + " is " + e.getMessage(), e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + ": " + reason(e), e);
    }
  }

  /// In words, as the message of some is the file's name alone.
  private static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException _ -> "no such file";
      case AccessDeniedException _ -> "permission denied";
      default -> String.valueOf(e.getMessage());
    };
  }
}
