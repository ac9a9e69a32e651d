package org.vexor.serve.stream.nats;

import io.nats.client.ErrorListener;
import io.nats.client.Options;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/// Gives other packages' tests access to the node's NATS connection.
public final class NatsProbe {
  private NatsProbe() {}

  /// Connects, and makes one round trip.
  public static void ping(URI server) throws IOException, InterruptedException {
    var connection =
        new NatsConnector(List.of(server), Optional.empty())
            .connect(() -> Options.builder().noReconnect().errorListener(new ErrorListener() {}));
    try {
      var _ = connection.RTT();
    } finally {
      connection.close();
    }
  }
}
