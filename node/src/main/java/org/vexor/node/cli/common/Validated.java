package org.vexor.node.cli.common;

import java.util.List;
import org.vexor.runtime.status.ConfigException;

/// A command or option group that `vexor config check` can validate. The option groups of a command
/// are validated after the command itself.
public interface Validated {
  /// Runs the start-up validation without contacting a host or writing a file.
  ///
  /// @return the values parsed from the files that the options name
  List<?> validate() throws UserException, ConfigException, InterruptedException;
}
