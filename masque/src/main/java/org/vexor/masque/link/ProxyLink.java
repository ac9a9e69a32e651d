package org.vexor.masque.link;

import java.util.concurrent.CompletionStage;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.UdpFlow;

/// A connection to a proxy, over any HTTP version. Thread-safe.
public interface ProxyLink {
  HttpVersion version();

  /// Sends a request; the handler is called on the stream's event loop.
  void request(RequestHead head, ResponseHandler handler);

  /// Completes with a reason when the link closes or accepts no new requests.
  CompletionStage<String> closed();

  /// Sends a liveness probe.
  ///
  /// @param nowNs from `System.nanoTime`
  /// @return nanoseconds since the last sign of liveness
  long probe(long nowNs);

  /// The number of streams that [#close] would end; may be slightly stale.
  default int openStreams() {
    return 0;
  }

  /// The current maximum UDP payload of its tunnels, which follows the path MTU.
  default int maxPayloadBytes() {
    return UdpFlow.MAX_UDP_PAYLOAD_BYTES;
  }

  /// Closes the link and its streams.
  void close(String why);
}
