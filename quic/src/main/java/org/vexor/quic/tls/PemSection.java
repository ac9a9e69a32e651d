package org.vexor.quic.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

  private static final int UTF_16_LITTLE = 0xfffe;
  private static final int UTF_16_BIG = 0xfeff;

  /// Longer than any chain; whoever names a disk image or a device gets an answer.
  private static final int LONGEST_FILE = 4 << 20;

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

  /// All of a file, in its order; none of a file that is no PEM text.
  ///
  /// @throws UncheckedIOException when the file cannot be read
  static List<PemSection> read(Path file) {
    var sections = new ArrayList<PemSection>();
    Matcher found = SECTION.matcher(decode(bytes(file)));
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

  static byte[] bytes(Path file) {
    try (var in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(LONGEST_FILE + 1);
      if (bytes.length > LONGEST_FILE) {
        throw new IllegalArgumentException(file + " is too large for a PEM file");
      }
      return bytes;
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

  /// Editors on Windows may write UTF-16; all else is a superset of ASCII as far as PEM goes.
  private static String decode(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << Byte.SIZE | (bytes[1] & 0xff);
    Charset form =
        mark == UTF_16_LITTLE || mark == UTF_16_BIG
            ? StandardCharsets.UTF_16
            : StandardCharsets.ISO_8859_1;
    return new String(bytes, form);
  }
}
