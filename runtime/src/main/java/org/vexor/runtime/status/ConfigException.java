package org.vexor.runtime.status;

import java.io.IOException;
import org.apiguardian.api.API;

/// An invalid configuration or input file. The message is meant for the operator.
@API(status = API.Status.STABLE)
public final class ConfigException extends Exception {
  private static final long serialVersionUID = 1;

  public ConfigException(String message) {
    super(message);
  }

  public ConfigException(String message, Throwable cause) {
    super(message, cause);
  }

  /// Runs `parser`, and reports its `IOException` or `IllegalArgumentException` as `SUBJECT:
  /// REASON`.
  ///
  /// @param subject the option or key; empty if the reason names it
  /// @hidden
  public static <T> T parse(String subject, ValueParser<T> parser) throws ConfigException {
    try {
      return parser.parse();
    } catch (IOException | IllegalArgumentException e) {
      throw new ConfigException((subject.isEmpty() ? "" : subject + ": ") + e.getMessage(), e);
    }
  }
}
