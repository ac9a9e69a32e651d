package org.vexor.turbine.capture;

import java.util.List;

/// The result of parsing a file as one format.
sealed interface ParseResult {
  record Parsed(List<byte[]> datagrams) implements ParseResult {}

  record Mismatch(String reason) implements ParseResult {}
}
