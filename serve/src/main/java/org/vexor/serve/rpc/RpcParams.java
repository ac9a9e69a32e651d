package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.OptionalLong;

/// The positional parameters of a JSON-RPC call. The last one may be an object of options. The
/// typed accessors accept what Agave accepts.
///
/// @param list the request's `params` member
/// @param id the request's `id` member
/// @param connection the remote address of an HTTP client
public record RpcParams(JsonNode list, JsonNode id, Optional<InetSocketAddress> connection) {
  public RpcParams(JsonNode list, JsonNode id) {
    this(list, id, Optional.empty());
  }

  /// Thrown if the parameters of a call are invalid or cannot be satisfied. It carries the error
  /// for the client.
  public static class Invalid extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient RpcOutcome outcome;

    public Invalid(String message) {
      super(message);
      outcome = RpcOutcome.error(RpcOutcome.INVALID_PARAMS, message);
    }

    /// Creates an exception that is reported as the given error instead of "invalid params".
    public Invalid(RpcOutcome.Failure error) {
      super(error.message());
      outcome = error;
    }

    public RpcOutcome outcome() {
      return outcome;
    }
  }

  /// Thrown if this program does not recognize a parameter. Agave words the error differently, and
  /// may even accept the parameter, so a proxy forwards such a call.
  public static final class Unrecognized extends Invalid {
    private static final long serialVersionUID = 1L;

    public Unrecognized(String message) {
      super(message);
    }
  }

  /// Returns the parameter at `index`; a missing node if there is none.
  public JsonNode at(int index) {
    return list.path(index);
  }

  /// Whether the call has no parameters.
  public boolean isEmpty() {
    return list.isArray() ? list.isEmpty() : isAbsent(list);
  }

  /// Checks that the parameters are an array of `min` to `max` elements.
  public void requireCount(int min, int max) throws Unrecognized {
    if (!(list.isArray() || isEmpty()) || list.size() < min || list.size() > max) {
      throw new Unrecognized(
          "Invalid params: expected an array of %s parameters"
              .formatted(min == max ? Integer.toString(min) : min + " to " + max));
    }
  }

  /// Returns the string parameter at `index`.
  ///
  /// @param name the parameter's name, for the error message
  public String text(int index, String name) throws Unrecognized {
    return optionalText(at(index), name).orElseThrow(() -> wrongType(name, "a string"));
  }

  /// Returns the options object at `index`; a node without members if it is absent or null.
  public JsonNode options(int index) throws Unrecognized {
    if (!isAbsent(at(index)) && !at(index).isObject()) {
      throw wrongType("the configuration", "an object");
    }
    return at(index);
  }

  /// Returns the commitment in the options at `index`. As in Agave, an unknown level, such as the
  /// obsolete `recent`, selects the default.
  public Commitment commitment(int index, Commitment defaultCommitment) throws Unrecognized {
    return Commitment.of(options(index).path("commitment").asText()).orElse(defaultCommitment);
  }

  /// Returns a string; empty if it is absent or null.
  public static Optional<String> optionalText(JsonNode value, String name) throws Unrecognized {
    if (!isAbsent(value) && !value.isTextual()) {
      throw wrongType(name, "a string");
    }
    return Optional.ofNullable(value.textValue());
  }

  /// Returns an unsigned 64-bit integer, capped at [Long#MAX_VALUE].
  public static long unsigned(JsonNode value, String name) throws Unrecognized {
    if (!value.isIntegralNumber()
        || value.bigIntegerValue().signum() < 0
        || value.bigIntegerValue().bitLength() > Long.SIZE) {
      throw wrongType(name, "an unsigned 64-bit integer");
    }
    return value.canConvertToLong() ? value.longValue() : Long.MAX_VALUE;
  }

  /// Like [#unsigned], but empty if the value is absent or null.
  public static OptionalLong optionalUnsigned(JsonNode value, String name) throws Unrecognized {
    return isAbsent(value) ? OptionalLong.empty() : OptionalLong.of(unsigned(value, name));
  }

  /// Returns a boolean option, which is false if it is absent. Null is invalid.
  public static boolean flag(JsonNode options, String name) throws Unrecognized {
    if (options.has(name) && !options.path(name).isBoolean()) {
      throw wrongType(name, "a boolean");
    }
    return options.path(name).booleanValue();
  }

  private static boolean isAbsent(JsonNode value) {
    return value.isMissingNode() || value.isNull();
  }

  private static Unrecognized wrongType(String name, String type) {
    return new Unrecognized("Invalid params: " + name + " must be " + type);
  }
}
