package org.vexor.quic.path;

import java.util.concurrent.CompletionStage;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.QuicClient;
import org.vexor.quic.QuicConnection;

/// A way to connect to peers: directly, or through a tunnel. Thread-safe.
public interface Route {
  /// Returns a display name, such as `direct` or `tunnel by proxy.example`.
  String name();

  /// Connects to a peer over this route, as [QuicClient#connect] does.
  CompletionStage<QuicConnection> connect(ConnectRequest request);

  /// Returns a route that connects with `client`.
  static Route over(String name, QuicClient client) {
    return new Route() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public CompletionStage<QuicConnection> connect(ConnectRequest request) {
        return client.connect(request);
      }
    };
  }
}
