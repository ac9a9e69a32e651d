package org.vexor.runtime.status;

import org.vexor.base.text.Printable;

/// The log of an embedded node, which the application configures like its other loggers.
record SystemLog(System.Logger logger) implements NodeLog {
  static final String ROOT = "org.vexor";

  @Override
  public void log(System.Logger.Level level, String message) {
    logger.log(level, Printable.line(message));
  }

  @Override
  public void log(System.Logger.Level level, String message, Throwable thrown) {
    logger.log(level, Printable.line(message), thrown);
  }

  @Override
  public NodeLog named(String component) {
    return new SystemLog(System.getLogger(ROOT + "." + component));
  }
}
