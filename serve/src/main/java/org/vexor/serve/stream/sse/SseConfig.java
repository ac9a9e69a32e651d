package org.vexor.serve.stream.sse;

import java.net.InetSocketAddress;
import java.util.List;

/// Settings of the server-sent events port.
///
/// @param origins the origins that CORS allows; `*` for all
public record SseConfig(InetSocketAddress address, List<String> origins) {
  public SseConfig {
    origins = List.copyOf(origins);
  }
}
