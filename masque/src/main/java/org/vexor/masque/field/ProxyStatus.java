package org.vexor.masque.field;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;

/// One proxy's entry (list member) in the `Proxy-Status` response field (RFC 9209).
///
/// @param proxy the proxy's name
/// @param error the error type; empty on success
/// @param nextHop the next hop, such as the target's resolved address
/// @param receivedStatus the status received from the next hop
/// @param rcode the DNS response code, such as `NXDOMAIN`
/// @param details a human-readable explanation
@API(status = API.Status.STABLE)
public record ProxyStatus(
    String proxy,
    Optional<String> error,
    Optional<String> nextHop,
    Optional<Integer> receivedStatus,
    Optional<String> rcode,
    Optional<String> details) {
  /// The field name, in lower case.
  public static final String NAME = "proxy-status";

  private static final String ERROR = "error";
  private static final String NEXT_HOP = "next-hop";
  private static final String RECEIVED_STATUS = "received-status";
  private static final String RCODE = "rcode";
  private static final String DETAILS = "details";

  /// Creates an entry that names the next hop and reports no error.
  public static ProxyStatus success(String proxy, String nextHop) {
    return new ProxyStatus(
        proxy,
        Optional.empty(),
        Optional.of(nextHop),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /// Creates an entry that reports an error.
  ///
  /// @param details a human-readable explanation, or an empty string for none
  public static ProxyStatus failure(String proxy, ProxyError error, String details) {
    return new ProxyStatus(
        proxy,
        Optional.of(error.token()),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        details.isEmpty() ? Optional.empty() : Optional.of(details));
  }

  /// Returns a copy with the given DNS response code.
  public ProxyStatus withRcode(String newRcode) {
    return new ProxyStatus(proxy, error, nextHop, receivedStatus, Optional.of(newRcode), details);
  }

  /// Parses the values of a response's `Proxy-Status` field lines. The entry of the proxy nearest
  /// to the target comes first. Returns an empty list if the field is malformed.
  public static List<ProxyStatus> parse(List<? extends CharSequence> lines) {
    return StructuredFields.list(String.join(",", lines))
        .map(items -> items.stream().flatMap(item -> of(item).stream()).toList())
        .orElse(List.of());
  }

  private static Optional<ProxyStatus> of(FieldItem item) {
    return text(item.value())
        .map(
            name ->
                new ProxyStatus(
                    name,
                    parameter(item, ERROR),
                    parameter(item, NEXT_HOP),
                    status(item),
                    parameter(item, RCODE),
                    parameter(item, DETAILS)));
  }

  private static Optional<String> parameter(FieldItem item, String key) {
    return Optional.ofNullable(item.parameters().get(key)).flatMap(ProxyStatus::text);
  }

  /// Returns the `received-status` parameter, if it is a three-digit integer.
  private static Optional<Integer> status(FieldItem item) {
    return item.parameters().get(RECEIVED_STATUS) instanceof BareItem.IntegerItem number
            && number.value() >= 100
            && number.value() <= 999
        ? Optional.of((int) number.value())
        : Optional.empty();
  }

  /// Returns the text of a string or token, or empty for any other type of item.
  private static Optional<String> text(BareItem item) {
    return switch (item) {
      case BareItem.StringItem string -> Optional.of(string.value());
      case BareItem.TokenItem token -> Optional.of(token.value());
      case BareItem.IntegerItem _,
          BareItem.DecimalItem _,
          BareItem.BytesItem _,
          BareItem.BooleanItem _ ->
          Optional.empty();
    };
  }

  /// Serializes this entry as a field value.
  public String format() {
    Map<String, BareItem> parameters = new LinkedHashMap<>();
    error.ifPresent(token -> parameters.put(ERROR, new BareItem.TokenItem(token)));
    nextHop.ifPresent(hop -> parameters.put(NEXT_HOP, string(hop)));
    receivedStatus.ifPresent(
        status -> parameters.put(RECEIVED_STATUS, new BareItem.IntegerItem(status)));
    rcode.ifPresent(code -> parameters.put(RCODE, string(code)));
    details.ifPresent(explanation -> parameters.put(DETAILS, string(explanation)));
    return new FieldItem(string(proxy), parameters).toString();
  }

  /// Converts `text` to a Structured Field string, replacing each character outside printable ASCII
  /// with `?`.
  private static BareItem string(String text) {
    var printable = new StringBuilder();
    text.chars().forEach(c -> printable.append(c < ' ' || c > '~' ? '?' : (char) c));
    return new BareItem.StringItem(printable.toString());
  }
}
