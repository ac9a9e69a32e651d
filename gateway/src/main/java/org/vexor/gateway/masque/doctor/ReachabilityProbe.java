package org.vexor.gateway.masque.doctor;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;
import org.vexor.packet.Endpoint;

/// Probes whether any address of a proxy is reachable.
final class ReachabilityProbe {
  private static final double NS_PER_MS = 1e6;

  /// The result of a probe.
  ///
  /// @param isReachable whether an address responded
  /// @param isCertain false if a firewall may have dropped a probe
  /// @param fact the observation for the responding address, or else for all
  /// @param largestBytes the largest UDP payload that got a response
  record Result(
      boolean isReachable, boolean isCertain, String fact, Optional<Integer> largestBytes) {}

  private ReachabilityProbe() {}

  /// Probes with QUIC Version Negotiation.
  static Result overUdp(List<InetAddress> addresses, int port, Duration timeout) {
    var facts = new ArrayList<String>();
    boolean certain = true;
    for (InetAddress address : addresses) {
      var to = new InetSocketAddress(address, port);
      switch (QuicProbe.probe(to, timeout)) {
        case QuicProbe.Outcome.Answers(long ns, int largest) -> {
          return new Result(true, true, fact(to, ns), Optional.of(largest));
        }
        case QuicProbe.Outcome.Refused() ->
            facts.add(text(to) + " reports that its UDP port is closed");
        case QuicProbe.Outcome.Silent() -> {
          certain = false;
          facts.add(text(to) + " does not respond over UDP");
        }
        case QuicProbe.Outcome.Unsent(String reason) -> {
          certain = false;
          facts.add(text(to) + ": " + reason);
        }
      }
    }
    return new Result(false, certain, String.join("; ", facts), Optional.empty());
  }

  /// Probes with a TCP connection that is closed immediately.
  static Result overTcp(List<InetAddress> addresses, int port, Duration timeout) {
    var facts = new ArrayList<String>();
    boolean certain = true;
    for (InetAddress address : addresses) {
      var to = new InetSocketAddress(address, port);
      long startNs = System.nanoTime();
      try (var _ =
          Connector.DIRECT.connect(
              new Target(address.getHostAddress(), port, Target.Kind.MASQUE), timeout)) {
        return new Result(true, true, fact(to, System.nanoTime() - startNs), Optional.empty());
      } catch (ConnectException _) {
        facts.add(text(to) + " reports that its TCP port is closed");
      } catch (SocketTimeoutException _) {
        certain = false;
        facts.add(text(to) + " does not respond over TCP: connect timed out");
      } catch (IOException e) {
        facts.add(text(to) + ": " + e.getMessage());
      }
    }
    return new Result(false, certain, String.join("; ", facts), Optional.empty());
  }

  private static String fact(InetSocketAddress to, long ns) {
    return "%s responds in %.1f ms".formatted(text(to), ns / NS_PER_MS);
  }

  private static String text(InetSocketAddress to) {
    return Endpoint.of(to).toString();
  }
}
