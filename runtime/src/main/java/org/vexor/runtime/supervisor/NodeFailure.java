package org.vexor.runtime.supervisor;

import org.jspecify.annotations.Nullable;

/// Why a running node stopped by itself. A restart is the remedy.
public final class NodeFailure extends RuntimeException {
  public NodeFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
