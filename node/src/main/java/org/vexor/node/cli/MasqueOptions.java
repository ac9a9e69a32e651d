package org.vexor.node.cli;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.MasqueNode;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.gateway.masque.ProxyVerdict;
import org.vexor.packet.PortException;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Option;

/// The proxy of what sends; each option goes before what the file says.
final class MasqueOptions implements Validated {
  /// For what can go on without the proxy: most handshakes, and the verification after them.
  private static final Duration PATIENCE = Duration.ofSeconds(6);

  /// For what cannot: a handshake's own patience, so that it is known why there is none.
  private static final Duration PATIENCE_IF_REQUIRED = Duration.ofSeconds(12);

  @Option(
      names = "--enable-masque",
      description = "Use a MASQUE proxy according to --masque-policy (default: off)")
  private boolean enabled;

  @Option(
      names = "--masque-proxy-host",
      paramLabel = "HOST|URL",
      description = "Host name of the MASQUE proxy, or https://NAME:PASSWORD@HOST:PORT")
  private @Nullable String host;

  @Option(
      names = "--masque-proxy-port",
      paramLabel = "PORT",
      description = "UDP and TCP port of the MASQUE proxy (default: 443)")
  private @Nullable Integer port;

  @Option(
      names = "--masque-ca",
      paramLabel = "FILE",
      description =
          "PEM file with the CAs of the MASQUE proxy's certificate (default: the JVM's trust "
              + "store)")
  private @Nullable Path ca;

  @Option(
      names = "--masque-proxy-key",
      paramLabel = "HEX",
      description = "Pin the Ed25519 key of the MASQUE proxy instead of using --masque-ca")
  private @Nullable String key;

  @Option(
      names = "--masque-auth",
      paramLabel = "FILE|NAME:PASSWORD",
      description =
          "MASQUE credentials: a file with 'basic NAME PASSWORD' or 'bearer NAME TOKEN', or inline NAME:PASSWORD or bearer:TOKEN (visible in ps)")
  private @Nullable String auth;

  @Option(
      names = "--masque-policy",
      paramLabel = "direct|race|bind|require",
      description =
          "When to use the MASQUE proxy: direct (as failover), race (try both paths), bind (failover and public ports on the proxy) or require (always) (default: direct)")
  private @Nullable String policy;

  @Option(
      names = "--masque-echo",
      paramLabel = "HOST:PORT",
      description = "UDP echo server for the health check of the MASQUE proxy")
  private @Nullable String echo;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "TOML configuration file with this command's table and [masque]")
  private @Nullable Path file;

  /// The file, with the command line laid over it.
  MasqueConfig config() throws ConfigException {
    MasqueConfig base = file == null ? MasqueConfig.DEFAULT : MasqueConfig.read(file);
    return new MasqueConfig(
        enabled || base.enabled(),
        over(host, base.host()),
        port == null ? base.port() : port,
        over(ca, base.ca()),
        over(key, base.key()),
        over(auth, base.auth()),
        base.http(),
        policy == null ? base.policy() : MasqueConfig.Policy.of(policy),
        over(echo, base.echo()));
  }

  /// Whether the options, rather than the file, select a proxy.
  boolean isOnCommandLine() {
    return enabled || host != null;
  }

  private static <T> Optional<T> over(@Nullable T own, Optional<T> base) {
    return own == null ? base : Optional.of(own);
  }

  /// The ways out of a command, and the proxy that belongs to them.
  record Outward(Egress way, Optional<ProxyUse> proxy) implements AutoCloseable {
    @Override
    public void close() {
      proxy.ifPresent(ProxyUse::close);
    }
  }

  /// For a command that sends at once: waits until it is known whether the proxy can be used.
  ///
  /// @throws UserException when something is wrong, or the proxy is required and cannot be used
  Outward open(PrintWriter messages) throws UserException {
    Optional<ProxyUse> proxy = start(messages);
    if (proxy.isPresent()) {
      ProxyStart.route(wanted().orElseThrow(), CompletableFuture.completedFuture(proxy.get()));
    }
    proxy.ifPresent(
        use -> {
          ProxyVerdict _ = use.node().awaitVerdict(PATIENCE);
        });
    return new Outward(proxy.map(ProxyUse::way).orElse(Egress.DIRECT), proxy);
  }

  /// Starts it, if asked to; then it says each change in one line.
  ///
  /// @throws UserException when something is wrong, or the proxy is required and cannot be used
  Optional<ProxyUse> start(PrintWriter messages) throws UserException {
    Optional<MasqueConfig> config = wanted();
    return config.isEmpty()
        ? Optional.empty()
        : Optional.of(start(config.get(), Optional.empty(), messages));
  }

  /// What is asked for; empty where no proxy is.
  ///
  /// @throws UserException when something is wrong
  Optional<MasqueConfig> wanted() throws UserException {
    try {
      return Optional.of(config()).filter(MasqueConfig::enabled);
    } catch (ConfigException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Starts it; then it says each change in one line.
  ///
  /// @param identity that the proxy may see
  /// @throws UserException when something is wrong, or the proxy is required and cannot be used
  static ProxyUse start(MasqueConfig config, Optional<Keypair> identity, PrintWriter messages)
      throws UserException {
    try {
      return connect(config, identity, messages);
    } catch (ConfigException | PortException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  private static ProxyUse connect(
      MasqueConfig config, Optional<Keypair> identity, PrintWriter messages)
      throws ConfigException, UserException {
    boolean required = config.policy() == MasqueConfig.Policy.REQUIRE;
    var starting = new AtomicBoolean(required);
    Consumer<String> lines =
        line -> {
          messages.println(line);
          messages.flush();
        };
    MasqueNode node =
        MasqueNode.start(
            config,
            identity,
            (verdict, line) -> {
              // One that is required and fails at once is told of by the exception.
              if (verdict.isUsable() || !starting.get()) {
                lines.accept(line);
              }
            });
    if (required) {
      ProxyVerdict verdict = node.awaitVerdict(PATIENCE_IF_REQUIRED);
      if (!verdict.isUsable()) {
        node.close();
        throw new UserException("cannot use the required MASQUE proxy: " + verdict);
      }
    }
    starting.set(false);
    return new ProxyUse(node, lines);
  }

  @Override
  public void validate() throws ConfigException {
    config().validate();
  }
}
