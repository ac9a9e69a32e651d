package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.vexor.serve.rpc.RpcParams.Invalid;
import org.vexor.solana.Signature;

/// Parses the parameters of the subscription calls that are served locally. The errors are those of
/// Agave's rpc/src/rpc_pubsub.rs, and of the jsonrpc and serde_json crates behind it.
final class SubscriptionParams {
  private static final Set<String> SIGNATURE_OPTIONS =
      Set.of("commitment", "enableReceivedNotification");

  private SubscriptionParams() {}

  /// The parameters of `signatureSubscribe`.
  record SignatureParams(Signature signature, Commitment commitment, boolean notifiesReceipt) {}

  static SignatureParams signature(JsonNode params) throws Invalid {
    if (params.isObject()) {
      throw new Invalid("`params` should be an array");
    }
    if (params.isEmpty()) {
      throw new Invalid("`params` should have at least 1 argument(s)");
    }
    if (params.size() > 2) {
      throw withDetails("Expected from 1 to 2 parameters.", "\"Got: " + params.size() + '"');
    }
    if (!params.path(0).isTextual()) {
      throw invalidType(params.path(0), "a string");
    }
    JsonNode options = params.path(1);
    if (params.hasNonNull(1) && !options.isObject()) {
      throw invalidType(options, "struct RpcSignatureSubscribeConfig");
    }
    JsonNode receipt = options.path("enableReceivedNotification");
    if (options.hasNonNull("enableReceivedNotification") && !receipt.isBoolean()) {
      throw invalidType(receipt, "a boolean");
    }
    // Agave takes an invalid commitment, such as the former `recent`, for the default.
    Commitment commitment =
        Commitment.of(options.path("commitment").asText()).orElse(Commitment.FINALIZED);
    try {
      return new SignatureParams(
          Signature.fromBase58(params.path(0).textValue()), commitment, receipt.booleanValue());
    } catch (IllegalArgumentException _) {
      throw new Invalid("Invalid Request: Invalid signature provided");
    }
  }

  /// Whether [#signature] understands all options.
  static boolean hasOnlyKnownSignatureOptions(JsonNode params) {
    JsonNode options = params.path(1);
    return !options.path("commitment").isObject()
        && options.propertyStream().allMatch(option -> SIGNATURE_OPTIONS.contains(option.getKey()));
  }

  static void requireNone(JsonNode params) throws Invalid {
    if (params.isObject()) {
      throw withDetails("No parameters were expected", "Map(" + debugMembers(params) + ")");
    }
    if (!params.isEmpty()) {
      throw withDetails("No parameters were expected", "Array(" + debugElements(params) + ")");
    }
  }

  /// Parses the parameters of an unsubscribe call. An ID from 2^63 on is returned as negative.
  static long subscriptionId(JsonNode params) throws Invalid {
    if (!params.isArray()) {
      throw invalidType(params, "a tuple of size 1");
    }
    if (params.isEmpty()) {
      throw invalid("length 0", "a tuple of size 1");
    }
    JsonNode id = params.path(0);
    if (!id.isIntegralNumber() || id.bigIntegerValue().bitLength() > Long.SIZE) {
      throw invalidType(id, "u64");
    }
    if (id.bigIntegerValue().signum() < 0) {
      throw invalid("value: " + describe(id), "u64");
    }
    if (params.size() > 1) {
      throw invalid("length " + params.size(), "fewer elements in array");
    }
    return id.longValue();
  }

  private static Invalid withDetails(String message, String details) {
    return new Invalid(
        new RpcOutcome.Failure(
            RpcOutcome.INVALID_PARAMS,
            "Invalid parameters: " + message,
            Optional.of(TextNode.valueOf(details))));
  }

  private static Invalid invalidType(JsonNode value, String expected) {
    return invalid("type: " + describe(value), expected);
  }

  private static Invalid invalid(String what, String expected) {
    return new Invalid("Invalid params: invalid " + what + ", expected " + expected + ".");
  }

  private static String describe(JsonNode value) {
    return switch (value.getNodeType()) {
      case ARRAY -> "sequence";
      case OBJECT -> "map";
      case STRING -> "string " + value;
      case BOOLEAN -> "boolean `" + value + "`";
      case NUMBER -> (value.isIntegralNumber() ? "integer `" : "floating point `") + value + "`";
      default -> "null";
    };
  }

  /// Formats a value as Rust's `Debug` does.
  private static String debug(JsonNode value) {
    return switch (value.getNodeType()) {
      case ARRAY -> "Array " + debugElements(value);
      case OBJECT -> "Object " + debugMembers(value);
      case STRING -> "String(" + value + ")";
      case BOOLEAN -> "Bool(" + value + ")";
      case NUMBER -> "Number(" + value + ")";
      default -> "Null";
    };
  }

  private static String debugElements(JsonNode array) {
    return array
        .valueStream()
        .map(SubscriptionParams::debug)
        .collect(Collectors.joining(", ", "[", "]"));
  }

  private static String debugMembers(JsonNode object) {
    return object
        .propertyStream()
        .map(member -> TextNode.valueOf(member.getKey()) + ": " + debug(member.getValue()))
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
