package org.vexor.gossip.bootstrap;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.Endpoint;

/// A blocking IP echo client. The server listens on TCP at the entrypoint's gossip port number.
public final class IpEchoClient {
  private IpEchoClient() {}

  /// The result of a request.
  public sealed interface Outcome {
    /// Returns the entrypoint that was queried.
    Endpoint entrypoint();

    /// A valid response was received.
    record Answered(Endpoint entrypoint, EchoAnswer answer) implements Outcome {}

    /// The connection failed or timed out, or the response was invalid.
    record Failed(Endpoint entrypoint, String why) implements Outcome {}
  }

  /// Sends a request and waits for the response. `timeoutMs` applies to the connect and to each
  /// read.
  public static Outcome ask(Endpoint entrypoint, int timeoutMs) {
    return ask(entrypoint, List.of(), timeoutMs);
  }

  /// Like [#ask(Endpoint, int)], and has the entrypoint send one datagram to each of up to four UDP
  /// ports of this host.
  public static Outcome ask(Endpoint entrypoint, List<Integer> udpPorts, int timeoutMs) {
    InetSocketAddress address = entrypoint.toSocketAddress();
    try (var socket = new Socket()) {
      socket.connect(address, timeoutMs);
      socket.setSoTimeout(timeoutMs);
      socket.getOutputStream().write(IpEcho.request(udpPorts));
      socket.getOutputStream().flush();
      // The response may arrive in several segments; the server closes after it.
      byte[] response = socket.getInputStream().readNBytes(IpEcho.RESPONSE_BYTES);
      Optional<EchoAnswer> answer = IpEcho.readResponse(response);
      return answer.isPresent()
          ? new Outcome.Answered(entrypoint, answer.get())
          : new Outcome.Failed(
              entrypoint,
              "the response (" + response.length + " bytes) is not a valid IP echo response");
    } catch (IOException e) {
      return new Outcome.Failed(entrypoint, String.valueOf(e.getMessage()));
    }
  }
}
