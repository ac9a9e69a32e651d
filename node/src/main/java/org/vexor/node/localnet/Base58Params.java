package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Pattern;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// Parses the base58 values in JSON-RPC parameters, with Agave's error messages.
final class Base58Params {
  private static final String PREFIX = "Invalid param: ";
  private static final Pattern ALPHABET = Pattern.compile("[1-9A-HJ-NP-Za-km-z]*");

  private Base58Params() {}

  static Pubkey pubkey(JsonNode value) throws RpcParams.Invalid {
    return Pubkey.of(decode(value, Pubkey.LENGTH, PREFIX));
  }

  /// Empty if the value is absent or null.
  static Optional<Pubkey> optionalPubkey(JsonNode value) throws RpcParams.Invalid {
    return value.isMissingNode() || value.isNull() ? Optional.empty() : Optional.of(pubkey(value));
  }

  static Signature signature(JsonNode value) throws RpcParams.Invalid {
    return Signature.of(decode(value, Signature.LENGTH, PREFIX));
  }

  static Hash hash(JsonNode value) throws RpcParams.Invalid {
    return Hash.of(decode(value, Hash.LENGTH, ""));
  }

  private static byte[] decode(JsonNode value, int length, String prefix) throws RpcParams.Invalid {
    if (!value.isTextual()) {
      throw new RpcParams.Invalid("Invalid params: expected a base58 string");
    }
    String text = value.textValue();
    int maxTextLength = length * 11 / 8; // 44 characters for 32 bytes
    try {
      return Base58.decode(text, length);
    } catch (IllegalArgumentException _) {
      boolean isWrongSize = text.length() > maxTextLength || ALPHABET.matcher(text).matches();
      throw new RpcParams.Invalid(prefix + (isWrongSize ? "WrongSize" : "Invalid"));
    }
  }
}
