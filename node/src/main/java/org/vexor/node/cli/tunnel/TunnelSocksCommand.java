package org.vexor.node.cli.tunnel;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.masque.CredentialText;
import org.vexor.gateway.tunnel.SocksMode;
import org.vexor.masque.client.Credentials;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.local.SocksLogin;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.startup.Listeners;
import org.vexor.node.settings.Secret;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `vexor tunnel socks`: a local SOCKS5 and HTTP proxy over MASQUE.
@Command(
    name = "socks",
    description = {
      "Run a local SOCKS5 and HTTP proxy that tunnels TCP and UDP.",
      "Example: vexor tunnel socks --proxy proxy.example:443 --auth credentials",
      "The MASQUE proxy resolves host names."
    })
final class TunnelSocksCommand implements Callable<Integer>, Validated {
  @Option(
      names = "--listen",
      paramLabel = "ADDR:PORT",
      defaultValue = "127.0.0.1:1080",
      description =
          "SOCKS5 listen address; needs --socks-auth unless it is loopback (default: ${DEFAULT-VALUE})")
  private String listen = "";

  @Secret
  @Option(
      names = "--socks-auth",
      paramLabel = "FILE|NAME:PASSWORD",
      description =
          "Credentials required from SOCKS clients: a file with 'basic NAME PASSWORD', or NAME:PASSWORD (default: none)")
  private @Nullable String socksAuth;

  @Option(
      names = "--tunnels",
      paramLabel = "N",
      defaultValue = "1024",
      description =
          "Maximum number of TCP connections; the same limit applies separately to the UDP flows of each SOCKS UDP association (default: ${DEFAULT-VALUE})")
  private int maxTunnels;

  @Mixin private TunnelSession session = new TunnelSession();

  @Override
  public Integer call() throws ConfigException {
    if (maxTunnels < 1) {
      throw new ConfigException("--tunnels " + maxTunnels + ": must be at least 1");
    }
    Endpoint listenAddress;
    Optional<SocksLogin> login;
    try {
      listenAddress = Endpoint.parse(listen);
      login = login();
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--listen: " + e.getMessage(), e);
    } catch (ConfigException e) {
      throw new ConfigException("--socks-auth: " + e.getMessage(), e);
    }
    if (login.isEmpty() && !listenAddress.address().isLoopbackAddress()) {
      throw new ConfigException(
          "--listen "
              + listenAddress
              + " is not a loopback address, so authentication is required: set --socks-auth");
    }
    Listeners.requireFreeTcp("--listen", listenAddress.toSocketAddress());
    // The local listener's limits: UDP flows, TCP connections, and the idle timeout of a UDP flow.
    var limits = new ListenerLimits(maxTunnels, maxTunnels, ListenerLimits.DEFAULT.idle());
    session.checkOpenFileLimit(maxTunnels);
    return session.run(
        (proxy, events) -> new SocksMode(proxy, events, listenAddress, limits, login));
  }

  private Optional<SocksLogin> login() throws ConfigException {
    if (socksAuth == null) {
      return Optional.empty();
    }
    return switch (CredentialText.parse(socksAuth)) {
      case Credentials.Basic basic -> Optional.of(new SocksLogin(basic.user(), basic.password()));
      case Credentials.Bearer _, Credentials.None _ ->
          throw new ConfigException("SOCKS5 supports only a user name and password");
    };
  }

  /// Parses `--socks-auth` for `vexor config check` and returns the credentials. `--listen` and
  /// `--tunnels` are checked only at start-up.
  @Override
  public List<?> validate() throws ConfigException {
    return List.of(login());
  }
}
