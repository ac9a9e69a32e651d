package org.vexor.masque.field;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// A Structured Field item (RFC 9651 §3.3): a value and its ordered parameters. `toString` returns
/// the serialized form.
public record FieldItem(BareItem value, Map<String, BareItem> parameters) {
  public FieldItem {
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
  }

  @Override
  public String toString() {
    var text = new StringBuilder(value.toString());
    parameters.forEach(
        (key, parameter) -> {
          text.append(';').append(key);
          if (!parameter.equals(new BareItem.BooleanItem(true))) {
            text.append('=').append(parameter);
          }
        });
    return text.toString();
  }
}
