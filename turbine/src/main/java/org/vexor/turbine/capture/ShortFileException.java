package org.vexor.turbine.capture;

import java.io.IOException;

/// Thrown at a truncated or corrupt record of a capture.
final class ShortFileException extends IOException {
  private static final long serialVersionUID = 1;

  ShortFileException(String message) {
    super(message);
  }
}
