package org.vexor.node.cli.proxy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.StakedNodes;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.bind.proxy.BindAddress;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.node.cli.options.NodePortOptions;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options of `vexor proxy`: those that [ProxyConfig] declares, and those that only the command
/// reads. [Settings] gets the values of `--udp` and `--tcp` from picocli's command model.
@SuppressWarnings("UnusedVariable") // The fields of those two options are unread.
final class ProxyOptionsMixin {
  private static final long LAMPORTS_PER_SOL = 1_000_000_000L;

  @Option(
      names = "--stakes",
      paramLabel = "URL|FILE",
      description =
          "Authenticate staked validators by their identity key; the stakes come from this RPC URL or file, and are refreshed every ten minutes")
  private @Nullable String stakesSource;

  @Option(
      names = "--min-stake",
      paramLabel = "SOL",
      defaultValue = "1",
      description =
          "Minimum stake in SOL that a validator needs to be admitted through --stakes (default: ${DEFAULT-VALUE})")
  private long minStakeSol;

  @Option(names = "--udp", description = "Carry only UDP, unless --tcp is also given")
  private boolean udp;

  @Option(names = "--tcp", description = "Carry only TCP, unless --udp is also given")
  private boolean tcp;

  @Option(
      names = "--bound-udp",
      paramLabel = "ADDR[=PUBLIC]",
      description =
          "Offer clients public UDP ports on the local address ADDR, for NAT traversal (bound UDP); behind a one-to-one NAT, PUBLIC is its public address; repeatable (default: disabled)")
  private List<String> boundUdpAddresses = List.of();

  @Option(
      names = "--bound-udp-ports",
      paramLabel = "MIN-MAX",
      description =
          "Range of UDP ports that --bound-udp offers, excluding MAX; one Vexor node uses up to 6 ports (default: ephemeral ports)")
  private @Nullable String boundUdpPortRange;

  @Mixin private UpstreamOptions upstreamOptions = new UpstreamOptions();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "TOML configuration file; reloaded when it changes and on SIGHUP")
  private @Nullable Path file;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many seconds (default: run until stopped)")
  private int seconds;

  @Option(names = "--json", description = "Print the start-up event and the summary as JSON lines")
  private boolean json;

  /// Adds the options that [ProxyConfig] declares.
  @Spec
  void addDeclaredOptions(CommandSpec mixin) {
    OptionTable.addOptions(mixin, ProxyConfig.class);
  }

  /// Returns how long to run, in seconds; 0 means until stopped.
  int seconds() {
    return seconds;
  }

  /// Returns the service that offers public UDP ports to clients, if `--bound-udp` is set.
  ///
  /// @throws ConfigException if an address is invalid
  /// @throws ConfigException if `--bound-udp-ports` is invalid, or is set without `--bound-udp`
  Optional<BindService> bindService() throws ConfigException {
    Optional<PortConfig.Range> range =
        NodePortOptions.range("--bound-udp-ports", boundUdpPortRange);
    if (range.isPresent() && boundUdpAddresses.isEmpty()) {
      throw new ConfigException("--bound-udp-ports requires --bound-udp");
    }
    try {
      // A port range from 0 to 0 selects ephemeral ports.
      return boundUdpAddresses.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new BindService(
                  boundUdpAddresses.stream().map(BindAddress::parse).toList(),
                  range.map(PortConfig.Range::min).orElse(0),
                  range.map(PortConfig.Range::max).orElse(0)));
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--bound-udp: " + e.getMessage(), e);
    }
  }

  /// Starts the client for the upstream proxy, if `--upstream` is set. The caller must close it.
  Optional<ProxyClient> upstream() throws ConfigException {
    return upstreamOptions.start();
  }

  /// Returns the staked nodes that may use the proxy, if `--stakes` is set.
  ///
  /// @throws ConfigException if the stakes are unavailable
  Optional<StakedNodes> stakedNodes() throws ConfigException {
    return stakesSource == null
        ? Optional.empty()
        : Optional.of(
            StakedNodes.of(stakesSource, Math.multiplyExact(minStakeSol, LAMPORTS_PER_SOL)));
  }

  boolean json() {
    return json;
  }

  /// Returns the configuration file, if `--config` is set.
  Optional<Path> file() {
    return Optional.ofNullable(file);
  }

  /// Returns the proxy's configuration: the `[proxy]` table of the configuration file, if there is
  /// one, with the command-line options applied on top. Each call reads the file again.
  ProxyConfig config() throws ConfigException {
    return Settings.of(command).reload().proxy();
  }
}
