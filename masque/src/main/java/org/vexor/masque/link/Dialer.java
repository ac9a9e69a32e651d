package org.vexor.masque.link;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Connects to a proxy over one transport.
public interface Dialer {
  /// Returns a name for use in messages, which lists the HTTP versions that this dialer can use.
  String name();

  /// Performs slow one-time setup in advance, such as loading keys and binding ports. Callers may
  /// ignore a failure of the returned stage, because [#dial] then fails in the same way.
  default CompletionStage<Void> prepare() {
    return CompletableFuture.completedStage(null);
  }

  /// Connects to the proxy. The stage fails with [DialException] if that is not possible.
  CompletionStage<ProxyLink> dial();
}
