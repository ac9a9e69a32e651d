package org.vexor.serve.stream.nats;

import io.nats.client.ErrorListener;
import io.nats.client.Options;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/// Lets tests in other packages connect to a NATS server with [NatsConnector], the class that a
/// node uses.
public final class NatsProbe {
  private NatsProbe() {}

  /// Connects to `server`, and makes one PING/PONG round trip.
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
