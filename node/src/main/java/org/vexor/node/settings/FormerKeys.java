package org.vexor.node.settings;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The keys that a stored `vexor.toml` may have, but that no option has.
final class FormerKeys {
  private static final String SHREDSTREAM_STEP =
      "shredstream:// sources were removed in 0.8.0: delete it, and use a udp:// source";

  /// The upgrade step for each key whose feature is gone.
  private static final Map<String, String> REMOVED =
      Map.of(
          "shredstream_key",
          SHREDSTREAM_STEP,
          "shredstream_bind",
          SHREDSTREAM_STEP,
          "grpc_legacy_status_codes",
          "it was removed in 0.8.0: delete it, and handle FAILED_PRECONDITION in your Yellowstone clients");

  private FormerKeys() {}

  /// Returns the end of the error message for a removed key, given in either case.
  static Optional<String> removalHint(String key) {
    return Optional.ofNullable(REMOVED.get(key.toLowerCase(Locale.ROOT))).map(step -> "; " + step);
  }
}
