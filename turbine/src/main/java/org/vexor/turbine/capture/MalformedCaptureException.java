package org.vexor.turbine.capture;

import java.io.IOException;

/// Thrown at a record that is truncated, corrupt or in another format.
final class MalformedCaptureException extends IOException {
  private static final long serialVersionUID = 1;

  MalformedCaptureException(String message) {
    super(message);
  }
}
