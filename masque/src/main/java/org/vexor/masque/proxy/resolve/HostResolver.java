package org.vexor.masque.proxy.resolve;

import java.util.concurrent.CompletionStage;

/// An asynchronous DNS resolver. Thread-safe; never blocks.
@FunctionalInterface
public interface HostResolver {
  /// Resolves a name to IPv4 and IPv6 addresses. The stage never fails, and may complete on any
  /// thread.
  CompletionStage<Resolution> resolve(String host);
}
