package org.vexor.runtime.cluster;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.vexor.gossip.bootstrap.IpEchoClient;
import org.vexor.gossip.bootstrap.IpEchoClient.Outcome.Answered;
import org.vexor.packet.Endpoint;

/// The result of checking whether a UDP port is reachable from the cluster. Like Agave at start-up,
/// the check asks an entrypoint to send a datagram to the port. The check binds the port itself, so
/// it must run before the node binds it.
public sealed interface PortCheck {
  /// A datagram arrived.
  record Reachable() implements PortCheck {}

  /// An entrypoint accepted the request, but nothing arrived.
  record Unreachable() implements PortCheck {}

  /// The check could not be made.
  record Failed(String reason) implements PortCheck {}

  /// Checks a port, in up to two attempts and with different entrypoints if there are several.
  ///
  /// @param survey must have at least one answer
  /// @param timeout how long to wait for the datagram after each entrypoint's response
  static PortCheck of(Endpoint bind, Entrypoints.Survey survey, Duration timeout) {
    try (var socket = new DatagramSocket(bind.toSocketAddress())) {
      socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
      PortCheck result = new Failed("no entrypoint accepted the request");
      for (var asked : List.of(survey.answers().getFirst(), survey.answers().getLast())) {
        if (IpEchoClient.query(
                asked.entrypoint(), bind, List.of(socket.getLocalPort()), Entrypoints.TIMEOUT_MS)
            instanceof Answered) {
          try {
            socket.receive(new DatagramPacket(new byte[1], 1));
            return new Reachable();
          } catch (SocketTimeoutException _) {
            result = new Unreachable();
          }
        }
      }
      return result;
    } catch (IOException e) {
      return new Failed("cannot bind " + bind + ": " + e.getMessage());
    }
  }

  /// Whether a UDP address can be bound now.
  static boolean isFree(Endpoint bind) {
    try (var _ = new DatagramSocket(bind.toSocketAddress())) {
      return true;
    } catch (SocketException _) {
      return false;
    }
  }
}
