package org.vexor.node.cli.options;

import java.util.List;
import org.vexor.runtime.status.ConfigException;

/// A command or option group that `vexor config check` can validate. The option groups of a command
/// are validated after the command itself.
public interface Validated {
  /// Checks the options without connecting to a server or writing a file. Host names may be
  /// resolved. A command can still fail at start-up after these checks have passed.
  ///
  /// @return values that were parsed during the checks, such as the contents of the files that the
  ///   options name; may be empty. Tests compare these values to verify how the files are read.
  default List<?> validate() throws ConfigException, InterruptedException {
    return List.of();
  }

  /// Returns warnings about this host's resources, or about settings of a table that need not be
  /// complete. Call it after [#validate].
  default List<String> validationWarnings() {
    return List.of();
  }
}
