package org.vexor.node.cli.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.vexor.gateway.masque.ProxyAccess;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.settings.TomlTable;
import org.vexor.node.status.StatusClient;
import org.vexor.node.status.StatusException;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.status.ConfigException;

/// `vexor proxy` in this process, and clients of it.
public final class RunningProxy implements AutoCloseable {
  /// The settings of a proxy on loopback that allows loopback targets, apart from its certificate.
  public static final String LOOPBACK = "listen = '127.0.0.1:0'\nallow = ['127.0.0.0/8']\n";

  /// How the proxy gets its settings.
  public enum Source {
    COMMAND_LINE,
    FILE;

    /// Returns the arguments that give the proxy the keys `settings` of `[proxy]`.
    List<String> arguments(Path directory, String settings) throws IOException, ConfigException {
      Path file = Files.createTempFile(directory, "proxy", ".toml");
      Files.writeString(file, "[proxy]\n" + settings);
      if (this == FILE) {
        return List.of("--config=" + file);
      }
      TomlTable table = TomlTable.read(file).table("proxy");
      List<String> arguments = new ArrayList<>();
      for (String key : table.keys()) {
        for (String value : table.arguments(key).orElseThrow()) {
          arguments.add(
              switch (key) {
                case "transports" -> "--" + value;
                case "names" -> "--cert-name=" + value;
                case "ip_routes" -> "--ip-route=" + value;
                default -> "--" + key.replace('_', '-') + "=" + value;
              });
        }
      }
      return arguments;
    }
  }

  private final Path directory;
  private final RunningCommand command;
  private final String address;
  private final List<ProxyClient> clients = new ArrayList<>();

  private RunningProxy(Path directory, Source source, String settings)
      throws IOException, ConfigException {
    this.directory = directory;
    command =
        RunningCommand.start(
            "proxy", source.arguments(directory, settings), "--status-socket=" + statusSocket());
    address = command.awaitOut("proxy on (\\S+),").group(1);
  }

  /// Starts a proxy with the keys `settings` of `[proxy]`. In them, `%pki` stands for the directory
  /// of [#ca].
  public static RunningProxy start(Path parent, Source source, String settings)
      throws IOException, ConfigException {
    Path directory = Files.createTempDirectory(parent, "p");
    return new RunningProxy(
        directory, source, settings.replace("%pki", directory.resolve("pki").toString()));
  }

  /// Starts a proxy with [#LOOPBACK], a self-signed certificate and `settings`, from a file.
  public static RunningProxy selfSigned(Path parent, String settings)
      throws IOException, ConfigException {
    return start(parent, Source.FILE, LOOPBACK + "self_signed = '%pki'\n" + settings);
  }

  /// Writes a credentials file for the users `alice` and `bob`, whose password is `secret`, and
  /// returns the setting that names it.
  public static String authentication(Path parent) throws IOException {
    Path file = Files.createTempFile(parent, "clients", "");
    return "auth = '%s'\n"
        .formatted(Files.writeString(file, "basic alice secret\nbasic bob secret\n"));
  }

  public RunningCommand command() {
    return command;
  }

  /// The listen address, as `ADDR:PORT`.
  public String address() {
    return address;
  }

  /// The CA certificate of a self-signed proxy.
  public Path ca() {
    return directory.resolve("pki/ca.pem");
  }

  private Path statusSocket() {
    return directory.resolve("s");
  }

  /// The options with which a command sends everything through this self-signed proxy.
  public List<String> masqueOptions() {
    return List.of(
        "--enable-masque",
        "--masque-proxy-host=https://" + address,
        "--masque-ca=" + ca(),
        "--masque-policy=require");
  }

  /// The current value of a counter of the proxy.
  public long metric(String name) {
    try {
      return StatusClient.query(statusSocket()).findPath(name).asLong();
    } catch (StatusException e) {
      throw new AssertionError(command.toString(), e);
    }
  }

  /// Waits until a counter of the proxy is positive.
  public void awaitMetric(String name) {
    command.await(() -> metric(name) > 0);
  }

  /// Connects to a self-signed proxy.
  ///
  /// @param userInfo `NAME:PASSWORD@`, or empty
  MasqueClient connect(String userInfo) throws ConfigException {
    return connect(
        ProxyAccess.of(userInfo + address)
            .options()
            .withTls(TlsOptions.of("h3").withTrust(PeerTrust.authorities(ca()))));
  }

  /// Starts a client, which is closed with the proxy.
  MasqueClient connect(ClientOptions options) {
    clients.add(ProxyClient.start(options));
    return clients.getLast().client();
  }

  /// Requests a UDP tunnel, and waits for the response.
  UdpTunnel open(MasqueClient client, String target) {
    UdpTunnel tunnel = client.open(UdpTarget.of(target), (_, _) -> {});
    command.await(() -> !(tunnel.state() instanceof TunnelState.Opening));
    return tunnel;
  }

  /// Requests a UDP tunnel, and returns the status code of the response.
  int status(MasqueClient client, String target) {
    return switch (open(client, target).state()) {
      case TunnelState.Open _ -> 200;
      case TunnelState.Refused refused -> refused.status();
      case TunnelState other -> throw new AssertionError(other);
    };
  }

  @Override
  public void close() {
    clients.forEach(ProxyClient::close);
    command.close();
  }
}
