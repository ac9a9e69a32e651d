package org.vexor.turbine.capture;

import java.util.List;

/// The result of parsing a file as one format.
sealed interface Reading {
  record Read(List<byte[]> datagrams, int framesSkipped) implements Reading {}

  record Not(String because) implements Reading {}
}
