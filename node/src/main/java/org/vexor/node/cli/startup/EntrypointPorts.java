package org.vexor.node.cli.startup;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;

/// Opens the two ports of a gossip entrypoint. No node can join without the IP echo server, whose
/// TCP port must have the number of the UDP gossip port. The kernel chooses an ephemeral UDP port
/// without regard to TCP, where a connection may use that number, even a closed one in TIME_WAIT.
///
/// @param <T> the owner of the gossip port
/// @param opener binds the gossip port
/// @param closer releases it
public record EntrypointPorts<T>(
    Opener<T> opener,
    Function<T, Endpoint> address,
    ToIntFunction<T> shredVersion,
    Consumer<T> closer) {
  /// The number of ephemeral ports to try.
  public static final int EPHEMERAL_ATTEMPTS = 10;

  /// Opens the owner of a gossip port.
  @FunctionalInterface
  public interface Opener<T> {
    T open() throws ConfigException;
  }

  /// Both ports. The caller closes them.
  public record Opened<T>(T gossip, IpEchoServer ipEcho) {}

  /// Opens gossip and then IP echo, and starts again if the TCP port is unavailable.
  ///
  /// @throws IOException if IP echo could not listen in any attempt; nothing is left open
  public Opened<T> open(int attempts) throws ConfigException, IOException {
    for (int attempt = 1; ; attempt++) {
      T gossip = opener.open();
      try {
        return new Opened<>(
            gossip, IpEchoServer.start(address.apply(gossip), shredVersion.applyAsInt(gossip)));
      } catch (IOException e) {
        closer.accept(gossip);
        if (attempt >= attempts) {
          throw e;
        }
      }
    }
  }
}
