package org.vexor.runtime.supervisor;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Why a running node stopped by itself. A restart is the remedy if it [#isRestartable].
@API(status = API.Status.STABLE)
public final class NodeFailure extends RuntimeException {
  private final boolean isRestartable;

  /// Creates a failure after which the node should be restarted.
  public NodeFailure(String message, @Nullable Throwable cause) {
    this(message, cause, true);
  }

  /// Creates a failure with the given value of [#isRestartable].
  public NodeFailure(String message, @Nullable Throwable cause, boolean isRestartable) {
    super(message, cause);
    this.isRestartable = isRestartable;
  }

  /// False if the node must stay down until its configuration is corrected. After a duplicate
  /// instance, for example, a restart would make the other node with this identity exit.
  public boolean isRestartable() {
    return isRestartable;
  }
}
