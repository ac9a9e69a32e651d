package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/// The positional parameters of a JSON-RPC call. The last one may be an object of options.
///
/// @param list the request's `params` member; anything but an array counts as empty
/// @param id the request's `id` member
record RpcParams(JsonNode list, JsonNode id) {
  /// Thrown if the parameters of a call are invalid or cannot be satisfied. It carries the error
  /// for the client.
  static final class Invalid extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient RpcOutcome outcome;

    Invalid(String message) {
      super(message);
      outcome = RpcOutcome.error(RpcOutcome.INVALID_PARAMS, message);
    }

    /// Creates an exception that is reported as the given error instead of "invalid params".
    Invalid(RpcOutcome.Failure error) {
      super(error.message());
      outcome = error;
    }

    RpcOutcome outcome() {
      return outcome;
    }
  }

  JsonNode at(int index) {
    return list.path(index);
  }

  /// Returns the string parameter at `index`.
  ///
  /// @param name the parameter's name, for the error message
  String text(int index, String name) throws Invalid {
    JsonNode node = at(index);
    if (!node.isTextual()) {
      throw new Invalid("Invalid params: " + name + " must be a string, at position " + index);
    }
    return node.textValue();
  }

  /// Returns the integer parameter at `index`; empty if it is absent or is not a 64-bit integer.
  OptionalLong number(int index) {
    JsonNode node = at(index);
    return node.isIntegralNumber() && node.canConvertToLong()
        ? OptionalLong.of(node.longValue())
        : OptionalLong.empty();
  }

  /// Returns the parameter at `index`, for use as an options object; a missing node if there is no
  /// such parameter.
  JsonNode options(int index) {
    return at(index);
  }

  /// Checks that the source has reached the `minContextSlot` in the options at `index`. Does
  /// nothing if that option is absent.
  ///
  /// @throws Invalid if the source's slot at `commitment` is below `minContextSlot`
  void checkMinContextSlot(int index, Commitment commitment, RpcSource source)
      throws Invalid, IOException {
    JsonNode minContextSlot = at(index).path("minContextSlot");
    if (!minContextSlot.isIntegralNumber()) {
      return;
    }
    long slot = source.slot(commitment, minContextSlot.longValue()).orElse(0);
    if (slot < minContextSlot.longValue()) {
      throw new Invalid(
          new RpcOutcome.Failure(
              RpcOutcome.MIN_CONTEXT_SLOT_NOT_REACHED,
              "Minimum context slot has not been reached",
              Optional.of(JsonNodeFactory.instance.objectNode().put("contextSlot", slot))));
    }
  }

  /// Returns the commitment in the options at `index`, or `defaultCommitment` if the options
  /// specify none.
  Commitment commitment(int index, Commitment defaultCommitment) throws Invalid {
    JsonNode commitmentNode = at(index).path("commitment");
    if (commitmentNode.isMissingNode() || commitmentNode.isNull()) {
      return defaultCommitment;
    }
    return Commitment.of(commitmentNode.asText())
        .orElseThrow(() -> new Invalid("Invalid params: unknown commitment " + commitmentNode));
  }
}
