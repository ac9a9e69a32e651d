package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.vexor.node.http.HttpPort;
import org.vexor.node.page.PageFeed;
import org.vexor.node.page.Watched;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.Components;
import picocli.CommandLine.Option;

/// Where one can look at a running program, if at all.
class MetricsOption {
  @Option(
      names = "--metrics",
      paramLabel = "[ADDR:]PORT",
      description =
          "show what it does: a page at http://ADDR:PORT/, metrics for Prometheus at /metrics, and"
              + " for who keeps it running /livez and /readyz; without ADDR to this host only"
              + " (default: none)")
  private @Nullable String metrics;

  /// The addresses that were given, by option.
  Map<String, String> given() {
    return metrics == null ? Map.of() : Map.of("--metrics", metrics);
  }

  /// Starts to show it, if asked to.
  ///
  /// @param program its feed ends with what this returns
  /// @throws UserException when an address is none, or cannot be bound
  StatusOptions.Served serve(Watched program, PrintWriter messages) throws UserException {
    List<HttpPort> ports = new ArrayList<>();
    StatusOptions.Served served =
        () -> {
          ports.forEach(HttpPort::close);
          program.feed().close();
        };
    for (Map.Entry<String, String> given : given().entrySet()) {
      try {
        ports.add(HttpPort.start(program.site(), address(given.getValue())));
      } catch (IOException | IllegalArgumentException e) {
        served.close();
        throw new UserException(given.getKey() + " " + given.getValue() + ": " + e.getMessage(), e);
      }
      Endpoint at = Endpoint.of(ports.getLast().address());
      messages.println("  dashboard     http://%s/".formatted(at));
      messages.println("  metrics       http://%s/metrics".formatted(at));
      messages.flush();
    }
    return served;
  }

  /// For its page: what it is, and its parts.
  ///
  /// @param program as its command is called
  static PageFeed feed(String program, Components components) throws UserException {
    try {
      return new PageFeed(program, BuildVersion.version(), components);
    } catch (IOException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  /// An address, of this host where only a port is given.
  static InetSocketAddress address(String text) {
    return Endpoint.parse(text.contains(":") ? text : "127.0.0.1:" + text).toSocketAddress();
  }
}
