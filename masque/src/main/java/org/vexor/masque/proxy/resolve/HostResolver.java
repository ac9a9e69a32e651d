package org.vexor.masque.proxy.resolve;

import java.util.concurrent.CompletionStage;
import org.apiguardian.api.API;

/// An asynchronous DNS resolver. Thread-safe; never blocks.
@FunctionalInterface
@API(status = API.Status.MAINTAINED)
public interface HostResolver {
  /// Resolves a name to IPv4 and IPv6 addresses. The stage never fails, and may complete on any
  /// thread.
  CompletionStage<Resolution> resolve(String host);
}
