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

  /// Returns a stage that completes, with a human-readable reason, when the link closes or stops
  /// accepting new requests.
  CompletionStage<String> closed();

  /// Sends a liveness probe.
  ///
  /// @param nowNs the current `System.nanoTime`
  /// @return the nanoseconds since the proxy last showed that it receives what this link sends
  long probe(long nowNs);

  /// Returns the number of open streams that [#close] would end. The value may be slightly stale.
  /// It is always 0 for HTTP/1.1, where each request has its own connection.
  default int openStreams() {
    return 0;
  }

  /// Returns the current maximum UDP payload size of a tunnel on this link. With QUIC DATAGRAM
  /// frames, it depends on the path MTU.
  default int maxPayloadBytes() {
    return UdpFlow.MAX_UDP_PAYLOAD_BYTES;
  }

  /// Closes the link. For HTTP/2 and HTTP/3, this also ends all of its streams.
  ///
  /// @param reason the reason with which [#closed] completes
  void close(String reason);
}
