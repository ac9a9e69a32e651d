package org.vexor.runtime.status;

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
}
