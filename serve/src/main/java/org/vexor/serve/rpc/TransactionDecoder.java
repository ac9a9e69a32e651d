package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Base64;
import org.vexor.solana.Base58;
import org.vexor.solana.transaction.ComputeBudget;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Decodes and sanitizes the transaction parameter of a call, with Agave's limits and error
/// messages (`decode_and_deserialize` and `sanitize_transaction` in rpc/src/rpc.rs).
public final class TransactionDecoder {
  /// The Rust type that Agave's error messages name.
  private static final String TYPE = "solana_transaction::versioned::VersionedTransaction";

  private static final int MAX_BASE58_LENGTH = 1_683;

  /// Base64 text that sorts at or after this prefix starts with a version 1 transaction's first
  /// byte, or with one of a later version.
  private static final String V1_BASE64_PREFIX = "gQ";

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private TransactionDecoder() {}

  /// Returns the sanitized transaction in the first parameter. The second one has its `encoding`.
  public static TransactionView decode(RpcParams params) throws RpcParams.Invalid {
    String text = params.text(0, "the transaction");
    String encoding =
        RpcParams.optionalText(params.options(1).path("encoding"), "encoding").orElse("base58");
    byte[] bytes =
        switch (encoding) {
          case "base58", "binary" -> decodeBase58(text);
          case "base64" -> decodeBase64(text);
          default ->
              throw new RpcParams.Unrecognized(
                  "unsupported encoding: " + encoding + ". Supported encodings: base58, base64");
        };
    var view = new TransactionView();
    TransactionRefusal refusal = view.parseExact(bytes, 0, bytes.length);
    if (refusal != TransactionRefusal.NONE) {
      throw new RpcParams.Unrecognized("failed to deserialize " + TYPE + ": " + refusal);
    }
    sanitize(view);
    return view;
  }

  private static byte[] decodeBase58(String text) throws RpcParams.Invalid {
    checkEncodedLength("base58", text, MAX_BASE58_LENGTH, TransactionView.MAXIMUM_BYTES);
    try {
      return checkLength(Base58.decode(text), TransactionView.MAXIMUM_BYTES);
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Unrecognized("invalid base58 encoding: " + e.getMessage());
    }
  }

  private static byte[] decodeBase64(String text) throws RpcParams.Invalid {
    int maxBytes =
        text.compareTo(V1_BASE64_PREFIX) >= 0
            ? TransactionView.MAXIMUM_BYTES_V1
            : TransactionView.MAXIMUM_BYTES;
    checkEncodedLength("base64", text, Math.ceilDiv(maxBytes, 3) * 4, maxBytes);
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new RpcParams.Unrecognized("invalid base64 encoding: " + e.getMessage());
    }
    // Unlike Agave, the JDK accepts missing padding and nonzero trailing bits.
    if (!Base64.getEncoder().encodeToString(bytes).equals(text)) {
      throw new RpcParams.Unrecognized("invalid base64 encoding: the padding is not canonical");
    }
    return checkLength(bytes, maxBytes);
  }

  private static void checkEncodedLength(String encoding, String text, int maxLength, int maxBytes)
      throws RpcParams.Invalid {
    if (text.length() > maxLength) {
      throw new RpcParams.Invalid(
          "%s encoded %s too large: %d bytes (max: encoded/raw %d/%d)"
              .formatted(encoding, TYPE, text.length(), maxLength, maxBytes));
    }
  }

  private static byte[] checkLength(byte[] bytes, int maxBytes) throws RpcParams.Invalid {
    if (bytes.length > maxBytes) {
      throw new RpcParams.Invalid(
          "decoded %s too large: %d bytes (max: %d bytes)".formatted(TYPE, bytes.length, maxBytes));
    }
    return bytes;
  }

  private static void sanitize(TransactionView view) throws RpcParams.Invalid {
    TransactionRefusal refusal = view.sanitize();
    if (refusal == TransactionRefusal.DUPLICATE_ACCOUNT) {
      throw new RpcParams.Invalid(message(JSON.textNode("AccountLoadedTwice")));
    }
    if (refusal == TransactionRefusal.CONFIG_MASK && !view.hasKnownConfigMask()) {
      // A later version of Agave may know more bits.
      throw new RpcParams.Unrecognized("failed to deserialize " + TYPE + ": " + refusal);
    }
    if (refusal != TransactionRefusal.NONE) {
      throw new RpcParams.Invalid(message(JSON.textNode("SanitizeFailure")));
    }
    if (ComputeBudget.of(Transaction.of(view).message()) instanceof ComputeBudget.Invalid invalid
        && invalid.failsSanitization()) {
      throw new RpcParams.Invalid(message(invalid.error()));
    }
  }

  private static String message(JsonNode transactionError) {
    return "invalid transaction: " + TransactionErrorText.of(transactionError);
  }
}
