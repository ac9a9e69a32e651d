package org.vexor.masque.field;

import java.util.List;

/// The `Capsule-Protocol` header field (RFC 9297 §3.4).
public final class CapsuleProtocol {
  /// The field name, in lower case.
  public static final String NAME = "capsule-protocol";

  /// The field value that enables the Capsule Protocol: the Structured Field boolean true.
  public static final String VALUE = "?1";

  private CapsuleProtocol() {}

  /// Returns whether the field's value is the boolean true. A repeated or non-boolean field counts
  /// as absent, and parameters are ignored.
  ///
  /// @param lines the value of each occurrence of the field in a message
  public static boolean isSet(List<? extends CharSequence> lines) {
    return lines.size() == 1
        && StructuredFields.item(lines.getFirst().toString())
            .map(item -> item.value().equals(new BareItem.BooleanItem(true)))
            .orElse(false);
  }
}
