package org.vexor.node.cli.options;

import java.io.PrintWriter;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Target;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.masque.MasqueNode;
import org.vexor.gateway.masque.ProxyUse;
import org.vexor.gateway.masque.ProxyVerdict;
import org.vexor.node.cli.startup.RequiredProxy;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The MASQUE client options. Each option other than `--config` overrides the corresponding key in
/// the `[masque]` table of the configuration file; `--proxy` overrides `enabled`, `proxy_host` and
/// `proxy_port`, and makes `require` the default policy.
///
/// The started client is a [ProxyUse], and a [ProxyVerdict] is the result of its latest health
/// check of the proxy.
@SuppressWarnings("UnusedVariable") // Settings asks picocli for the value of --config.
public final class MasqueOptions implements Validated {
  /// How long [#open] waits for the first health check of a proxy that is not required. This is
  /// long enough for most handshakes and the check.
  private static final Duration OPTIONAL_PROXY_TIMEOUT = Duration.ofSeconds(6);

  /// How long [#open] waits for the first health check under `--masque-policy require`. It exceeds
  /// the handshake timeout, so that the cause of a failure can be reported.
  private static final Duration REQUIRED_PROXY_TIMEOUT = Duration.ofSeconds(12);

  @Option(
      names = "--proxy",
      paramLabel = "URL",
      description =
          "Send all traffic through this MASQUE proxy, unless --masque-policy is set: https://HOST:PORT or HOST:PORT")
  private @Nullable String proxyUrl;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "TOML configuration file; this command reads the table named after it and the [masque] table")
  private @Nullable Path configFile;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  /// Adds the options that [MasqueConfig] declares.
  @Spec
  void addDeclaredOptions(CommandSpec mixin) {
    OptionTable.addOptions(mixin, MasqueConfig.class);
  }

  /// Returns the configuration from the `[masque]` table, overridden by these options.
  public MasqueConfig config() throws ConfigException {
    return Settings.of(command).masque();
  }

  /// The outbound connectivity of a command. Closing it closes the proxy client.
  ///
  /// @param egress the routes for outbound traffic
  /// @param proxy the MASQUE client; empty if no proxy is enabled
  public record Outbound(Egress egress, Optional<ProxyUse> proxy) implements AutoCloseable {
    @Override
    public void close() {
      proxy.ifPresent(ProxyUse::close);
    }
  }

  /// Starts the MASQUE client for a short-lived command, and waits a limited time for the first
  /// health check. If no proxy is enabled, returns direct connectivity.
  ///
  /// @throws ConfigException if a setting is invalid, the client cannot start, or a required proxy
  ///   is unavailable
  public Outbound open(PrintWriter messages) throws ConfigException {
    printWarnings(messages);
    Optional<MasqueConfig> enabledConfig = enabledConfig();
    if (enabledConfig.isEmpty()) {
      return new Outbound(Egress.DIRECT, Optional.empty());
    }
    if (isSet("--masque-bind")) {

      ProcessLog.of(messages).warn("--masque-bind has no effect on this command");
    }
    MasqueConfig config = enabledConfig.get();
    var isAwaitingRequiredProxy = new AtomicBoolean(config.isRequired());
    ProxyUse proxy = start(config, Optional.empty(), messages, isAwaitingRequiredProxy::get);
    MasqueClientStarter.registerRoute(config, CompletableFuture.completedFuture(proxy));
    ProxyVerdict verdict =
        proxy
            .node()
            .awaitVerdict(config.isRequired() ? REQUIRED_PROXY_TIMEOUT : OPTIONAL_PROXY_TIMEOUT);
    if (config.isRequired() && !verdict.isUsable()) {
      proxy.close();
      throw new ConfigException("cannot use the required MASQUE proxy: " + verdict);
    }
    isAwaitingRequiredProxy.set(false);
    return new Outbound(proxy.egress(), Optional.of(proxy));
  }

  /// Parses a destination `HOST:PORT`. A required proxy resolves the name, so that no DNS query
  /// bypasses it.
  ///
  /// @param outbound the result of [#open]
  /// @throws IllegalArgumentException if the text is malformed or the name does not resolve
  public Endpoint resolve(String hostPort, Outbound outbound) throws ConfigException {
    if (!isProxyRequired() || Target.isLoopbackAuthority(hostPort)) {
      return Endpoint.parse(hostPort);
    }
    if (!hostPort.matches(".+:[0-9]{1,5}")) {
      throw new IllegalArgumentException("'" + hostPort + "' is not HOST:PORT");
    }
    int colon = hostPort.lastIndexOf(':');
    int port = Integer.parseInt(hostPort.substring(colon + 1));
    var target = new Target(hostPort.substring(0, colon), port, Target.Kind.STREAM);
    try {
      return Endpoint.of(outbound.proxy().orElseThrow().resolve(target), port);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// Checks that a sending command may join gossip, which it does not tunnel.
  ///
  /// @param cause what makes the command join gossip, for the error message
  /// @throws ConfigException if the proxy is required
  public void requireDirectGossipAllowed(String cause) throws ConfigException {
    if (isProxyRequired()) {
      throw RequiredProxy.error(
          command, cause, "use --rpc, send through the --rpc-bind port of 'vexor run', or ");
    }
  }

  private boolean isSet(String option) {
    Object value = command.findOption(option).getValue();
    return value != null && !value.equals(false);
  }

  private boolean isProxyRequired() throws ConfigException {
    return enabledConfig().filter(MasqueConfig::isRequired).isPresent();
  }

  /// Prints a warning if MASQUE settings are present but have no effect.
  public void printWarnings(PrintWriter messages) throws ConfigException {
    warnings().forEach(text -> ProcessLog.of(messages).warn(Settings.explain(command, text)));
  }

  /// Describes the MASQUE settings that have no effect.
  public List<String> warnings() throws ConfigException {
    var warnings = new ArrayList<>(config().warnings());
    warnings.addAll(Settings.unknownMasqueVariables(command));
    if (proxyUrl != null && (isSet("--masque-proxy-host") || isSet("--masque-proxy-port"))) {
      warnings.add("--masque-proxy-host and --masque-proxy-port have no effect with --proxy");
    }
    return warnings;
  }

  /// Returns the configuration, or empty if the proxy is not enabled.
  ///
  /// @throws ConfigException if the configuration is invalid
  public Optional<MasqueConfig> enabledConfig() throws ConfigException {
    MasqueConfig config = config();
    config.requireEnabledIfRequired();
    return Optional.of(config).filter(MasqueConfig::enabled);
  }

  /// Starts the MASQUE client, which logs changes of the proxy's health.
  ///
  /// @param identity the key for the client certificate, in case the proxy requests one
  /// @param callerReportsFailure while this returns true, an unusable proxy is not logged, because
  ///   the caller reports the error itself
  /// @throws ConfigException if a setting is invalid, or a local port cannot be opened
  static ProxyUse start(
      MasqueConfig config,
      Optional<Keypair> identity,
      PrintWriter messages,
      BooleanSupplier callerReportsFailure)
      throws ConfigException {
    Consumer<String> logLine = ProcessLog.of(messages).named("masque")::info;
    try {
      MasqueNode node =
          MasqueNode.start(
              config,
              identity,
              (verdict, line) -> {
                if (verdict.isUsable() || !callerReportsFailure.getAsBoolean()) {
                  logLine.accept(line);
                }
              });
      return new ProxyUse(node, logLine);
    } catch (PortException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public List<?> validate() throws ConfigException {
    return List.of(config().validate());
  }
}
