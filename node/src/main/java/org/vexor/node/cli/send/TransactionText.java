package org.vexor.node.cli.send;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.vexor.base.text.TextLine;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Base58;
import org.vexor.solana.json.JsonInput;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Decodes signed transactions from binary, base64, base58, hex or a JSON byte array. The encodings
/// are tried in turn until one yields a valid transaction.
final class TransactionText {
  /// The maximum length of one encoded transaction, in characters. It allows for the longest
  /// encoding, a JSON byte array, which takes up to five characters per byte.
  private static final int MAX_TEXT_LENGTH = 32 * 1024;

  /// The longest line that is expected when one transaction is wrapped over several lines. A
  /// complete encoded transaction is always longer. So only an input whose first line exceeds this
  /// length can be a list with one transaction per line.
  private static final int MAX_WRAPPED_LENGTH = 128;

  /// Matches the start of a JSON array of strings.
  private static final Pattern STRING_ARRAY = Pattern.compile("\\[\\s*\"");

  private TransactionText() {}

  private interface Decoder {
    /// Decodes `text`.
    ///
    /// @throws IllegalArgumentException if the text is not in this decoder's encoding
    byte[] decode(String text);
  }

  private record Encoding(String name, Decoder decoder) {}

  // Base64 is listed twice: with the standard alphabet, and with the URL-safe alphabet.
  private static final List<Encoding> ENCODINGS =
      List.of(
          new Encoding("JSON", TransactionText::decodeJsonBytes),
          new Encoding("hex", text -> HexFormat.of().parseHex(text.replaceFirst("^0x", ""))),
          new Encoding("base64", text -> Base64.getMimeDecoder().decode(text)),
          new Encoding("base64", text -> Base64.getUrlDecoder().decode(text)),
          new Encoding("base58", Base58::decode));

  /// Parses a single transaction, a list with one transaction per line, or a JSON array of encoded
  /// transactions.
  ///
  /// @throws IllegalArgumentException if the content is invalid; the message gives the reason and,
  ///   for a list, the position of the invalid transaction
  static List<TransactionView> read(byte[] content) {
    TransactionView view = new TransactionView();
    if (parseAndSanitize(view, content) == TransactionRefusal.NONE) {
      return List.of(requireSigned(view));
    }
    String text;
    try {
      text = UserFile.decode(content).strip();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "not a valid transaction; as binary: %s; as text: %s"
              .formatted(parseAndSanitize(view, content), e.getMessage()),
          e);
    }
    if (STRING_ARRAY.matcher(text).lookingAt()) {
      return decodeEach(
          "element", JsonInput.parse(text).valueStream().map(JsonNode::asText).toList());
    }
    List<TextLine> lines = TextLine.of(text).toList();
    boolean mayBeList = lines.size() > 1 && lines.getFirst().text().length() > MAX_WRAPPED_LENGTH;
    String joined = lines.stream().map(TextLine::text).collect(Collectors.joining());
    try {
      return List.of(decode(joined));
    } catch (IllegalArgumentException e) {
      if (!mayBeList) {
        throw e;
      }
      return decodeEach("transaction", lines.stream().map(TextLine::text).toList());
    }
  }

  /// Decodes each text as one transaction.
  ///
  /// @param itemName the word for a list item in error messages
  private static List<TransactionView> decodeEach(String itemName, List<String> texts) {
    List<TransactionView> views = new ArrayList<>();
    for (String text : texts) {
      try {
        views.add(decode(text));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "%s %d of %d: %s".formatted(itemName, views.size() + 1, texts.size(), e.getMessage()),
            e);
      }
    }
    return views;
  }

  private static TransactionView decode(String possiblyQuotedText) {
    if (possiblyQuotedText.length() > MAX_TEXT_LENGTH) {
      throw new IllegalArgumentException("exceeds the maximum transaction size");
    }
    TransactionView view = new TransactionView();
    String text = possiblyQuotedText.replaceAll("^\"|\"$", "");
    List<String> errors = new ArrayList<>();
    for (Encoding encoding : ENCODINGS) {
      byte[] bytes;
      try {
        bytes = encoding.decoder().decode(text);
      } catch (IllegalArgumentException e) {
        continue; // try the next encoding
      }
      TransactionRefusal refusal = parseAndSanitize(view, bytes);
      if (refusal == TransactionRefusal.NONE) {
        return requireSigned(view);
      }
      errors.add("decoded as %s (%d bytes): %s".formatted(encoding.name(), bytes.length, refusal));
    }
    throw new IllegalArgumentException(
        "not a valid transaction"
            + (errors.isEmpty()
                ? ": expected binary, base64, base58, hex or a JSON byte array"
                : "; " + errors.getFirst()));
  }

  /// Parses `bytes` into `view`, and returns why they are invalid, or `NONE` if they are valid.
  private static TransactionRefusal parseAndSanitize(TransactionView view, byte[] bytes) {
    TransactionRefusal refusal = view.parseExact(bytes, 0, bytes.length);
    return refusal == TransactionRefusal.NONE ? view.sanitize() : refusal;
  }

  /// Returns `view` if none of its signatures is missing. The signatures are not verified.
  ///
  /// @throws IllegalArgumentException if one of the 64-byte signatures is all zeros, which is the
  ///   placeholder for a missing signature
  private static TransactionView requireSigned(TransactionView view) {
    for (int i = 0; i < view.signatureCount(); i++) {
      int offset = view.signatureOffset(i);
      boolean isAllZeros = true;
      for (int j = offset; j < offset + 64; j++) {
        isAllZeros &= view.bytes()[j] == 0;
      }
      if (isAllZeros) {
        throw new IllegalArgumentException(
            "signature " + (i + 1) + " of " + view.signatureCount() + " is missing: sign it first");
      }
    }
    return view;
  }

  private static byte[] decodeJsonBytes(String text) {
    if (!text.startsWith("[")) {
      throw new IllegalArgumentException("not a JSON array");
    }
    return JsonInput.bytes(JsonInput.parse(text));
  }
}
