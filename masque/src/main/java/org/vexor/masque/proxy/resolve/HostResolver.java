package org.vexor.masque.proxy.resolve;

import java.util.concurrent.CompletionStage;
import org.apiguardian.api.API;

/// An asynchronous DNS resolver. Thread-safe; never blocks.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface HostResolver {
  /// Resolves a name to IPv4 and IPv6 addresses. The stage never fails, and may complete on any
  /// thread.
  CompletionStage<Resolution> resolve(String host);

  /// Resolves a name for one of several clients that share this resolver.
  ///
  /// @param client a key that is equal for all lookups of one client
  default CompletionStage<Resolution> resolve(String host, Object client) {
    return resolve(host);
  }
}
