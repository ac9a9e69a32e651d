package org.vexor.masque.link;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Connects to a proxy over one transport.
public interface Dialer {
  /// The HTTP versions that it uses, for messages.
  String name();

  /// Does the slow one-time setup, such as loading keys and binding ports. A failure here recurs,
  /// and is reported, in [#dial].
  default CompletionStage<Void> prepare() {
    return CompletableFuture.completedStage(null);
  }

  /// Connects. Fails with [DialException].
  CompletionStage<ProxyLink> dial();
}
