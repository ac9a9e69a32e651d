package org.vexor.quic.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.text.UserFile;

/// One BEGIN/END block of a PEM file (RFC 7468). Text outside the blocks is ignored.
///
/// @param label the type in the BEGIN line, such as `CERTIFICATE`
/// @param encrypted whether the label or the RFC 1421 headers mark the content as encrypted
/// @param text the base64 content
record PemSection(String label, boolean encrypted, String text) {
  private static final Pattern SECTION =
      Pattern.compile("-----BEGIN ([^-\r\n]*)-----(.*?)-----END \\1-----", Pattern.DOTALL);

  /// The `Name: value` lines before the content, as in OpenSSL's legacy encrypted keys.
  private static final Pattern HEADERS = Pattern.compile("^\\s*(?:[\\w-]+:[^\r\n]*\\s+)+");

  /// Decodes the content.
  ///
  /// @throws IllegalArgumentException if it is not valid base64
  byte[] content() {
    try {
      return Base64.getMimeDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("invalid base64 in the " + label + " block", e);
    }
  }

  /// Returns the blocks of a file's content in order, or an empty list if the content is not PEM.
  static List<PemSection> parse(byte[] content) {
    var sections = new ArrayList<PemSection>();
    Matcher block = SECTION.matcher(UserFile.decodeLeniently(content));
    while (block.find()) {
      String label = block.group(1).strip();
      Matcher headers = HEADERS.matcher(block.group(2));
      boolean hasHeaders = headers.find();
      boolean encrypted =
          label.startsWith("ENCRYPTED") || (hasHeaders && headers.group().contains("ENCRYPTED"));
      String body = hasHeaders ? block.group(2).substring(headers.end()) : block.group(2);
      sections.add(new PemSection(label, encrypted, body));
    }
    return sections;
  }

  /// Reads a whole file.
  ///
  /// @throws IllegalArgumentException if the file is too large
  /// @throws UncheckedIOException if the file cannot be read
  static byte[] readFile(Path file) {
    try {
      return UserFile.PEM.bytes(file);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + " is " + e.getMessage(), e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + ": " + UserFile.reason(e), e);
    }
  }
}
