package org.vexor.node.cli.run;

import java.io.PrintWriter;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.vexor.node.cli.options.Confirmation;
import org.vexor.node.cli.options.HttpOptions;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.cli.options.MasqueClientStarter;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.cli.startup.Listeners;
import org.vexor.node.cli.startup.OpenFileLimit;
import org.vexor.node.cli.startup.OutputPaths;
import org.vexor.node.log.ProcessLog;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.dashboard.MonitoringService;
import org.vexor.serve.rpc.proxy.RpcProxyService;
import org.vexor.tpu.leader.LeaderList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `vexor run`: runs a [VexorNode] until it is stopped or fails.
@Command(
    name = "run",
    description = {
      "Run a node: receive shreds, reassemble blocks, verify finality.",
      "Example: vexor run --cluster localnet",
      "Example: vexor run --cluster testnet --identity identity.json --ledger ledger --grpc 9010 --metrics 8080",
      "Example: vexor run --cluster mainnet --rpc https://rpc.example --proxy proxy.example:443",
      "Example: vexor run --config vexor.toml",
      "Runs until Ctrl-C or SIGTERM, then prints its packet counters."
    })
public final class RunCommand
    implements Callable<Integer>, Validated, OptionEffects.Conditional, AddressWait.Selective {
  /// The time that is added to the default shutdown timeout, so that the ledger and the streams can
  /// write their pending data.
  private static final Duration EXTRA_SHUTDOWN_TIME = Duration.ofSeconds(8);

  /// How long the node's JIT warm-up is delayed when a MASQUE proxy is used, so that the warm-up
  /// does not compete with the proxy handshake for CPU.
  private static final Duration WARM_UP_DELAY_WITH_PROXY = Duration.ofSeconds(1);

  private static final String[] TCP_OPTIONS = {"--grpc", "--sse", "--rpc-bind", "--metrics"};

  /// How long `--cluster localnet` waits for a localnet that is still starting.
  private static final Duration LOCALNET_WAIT = Duration.ofSeconds(60);

  @Mixin private NodeOptions nodeOptions = new NodeOptions();
  @Mixin private UserOption userOption = new UserOption();
  @Mixin private EventsOption eventsOption = new EventsOption();
  @Mixin private HttpOptions httpOptions = new HttpOptions();
  @Mixin private StatusOptions statusOptions = new StatusOptions();
  @Mixin private MasqueOptions masqueOptions = new MasqueOptions();
  @Mixin private RpcProxyOptions rpcProxyOptions = new RpcProxyOptions();
  @Spec private CommandSpec spec;

  /// Lets a test observe and stop the node, by changing its configuration last.
  Consumer<NodeConfig.Builder> customizer = _ -> {};

  @Override
  public Integer call() throws ConfigException, InterruptedException {
    switchUser();
    nodeOptions.threads.requestShortTimeSlices();
    PrintWriter messages = spec.commandLine().getErr();
    nodeOptions.cluster.discoverLocalnet(LOCALNET_WAIT, ProcessLog.of(messages)::warn);
    NodeConfig.Builder config = configure().log(ProcessLog.of(messages));
    OptionEffects.report(spec);
    Optional<LeaderList> leaderList = rpcProxyOptions.openLeaderList(nodeOptions.cluster, messages);
    masqueOptions
        .enabledConfig()
        .ifPresent(_ -> config.warmUp(Optional.of(WARM_UP_DELAY_WITH_PROXY)));
    try (var _ = leaderList.orElse(null);
        var _ = UserOption.lowerCapabilities(ProcessLog.of(messages));
        var signals = new NodeSignals(EXTRA_SHUTDOWN_TIME.plus(RpcProxyService.DRAIN_TIMEOUT));
        var _ = eventsOption.open(config, LogOptions.isTerse(spec));
        var startup = new StartupMonitor();
        MasqueClientStarter proxy =
            MasqueClientStarter.begin(masqueOptions, nodeOptions.cluster.identity(), messages)) {
      var environment = new ProxyEnvironment(proxy, startup);
      Optional<RpcProxyService> rpcProxyService =
          rpcProxyOptions.service(
              nodeOptions.cluster, environment::routes, leaderList, eventsOption.transactions);
      rpcProxyService.ifPresent(config::service);
      leaderList.map(LeaderListService::new).ifPresent(config::service);
      config
          .environment(environment)
          .service(signals.service())
          .service(
              new MonitoringService(
                  nodeOptions.cluster.clusterName(),
                  nodeOptions.ledger.directory(),
                  rpcProxyService,
                  new NodePublisher(httpOptions, statusOptions, environment, messages)));
      customizer.accept(config);
      NodeConfig nodeConfig = config.build();
      OpenFileLimit.checkNode(spec);
      AddressWait addresses = AddressWait.of(spec);
      addresses.awaitOptions(Set.of("--metrics"));
      Listeners.requireFreeTcp(spec, TCP_OPTIONS);
      // Start-up may have to wait for a local address, gossip entrypoints, an RPC node or the
      // MASQUE proxy. If so, report the progress on the monitoring ports in the meantime.
      if (addresses.isNeeded()
          || nodeConfig.joinsGossip()
          || nodeConfig.hasRpc()
          || proxy.usage().isAvailable()) {
        startup.open(httpOptions, statusOptions, messages);
      }
      addresses.await(startup::setWaitReason);
      proxy.awaitUsable(startup::setWaitReason, ProcessLog.of(messages));
      // An invalid setting or file of the proxy must end the command before XDP is attached.
      var _ = proxy.await();
      Optional<VexorNode> started = signals.start(nodeConfig, proxy.usage().hasBoundPorts());
      if (started.isEmpty()) {
        return 0;
      }
      try (VexorNode node = started.get()) {
        Confirmation.prompt(
            nodeOptions.backend.confirmSeconds(), node.context().receiver().engine(), messages);
        signals.await(node);
        node.context().health().beginDrain();
        rpcProxyService.ifPresent(service -> service.drain(node.context().log().named("rpc")));
      }
    }
    return 0;
  }

  @Override
  public List<?> validate() throws ConfigException {
    return List.of(configure().build());
  }

  @Override
  public List<String> validationWarnings() {
    return nodeOptions.memory.warning().stream().toList();
  }

  /// Describes the gossip port if no option sets it, for `vexor config check`.
  public Optional<String> describeDefaultGossipPort() throws ConfigException {
    return new RunEffects(spec, nodeOptions, masqueOptions).describeDefaultGossipPort();
  }

  @Override
  public void checkEffects(OptionEffects effects) throws ConfigException {
    new RunEffects(spec, nodeOptions, masqueOptions).check(effects);
  }

  @Override
  public boolean needsAddress(String option, InetAddress address) throws ConfigException {
    return new RunEffects(spec, nodeOptions, masqueOptions).bindsLocally(option);
  }

  /// Validates the options, and returns the configuration that they describe. Writes no file and
  /// leaves no port open.
  private NodeConfig.Builder configure() throws ConfigException {
    var _ = httpOptions.validate();
    Selection tvu = nodeOptions.tvu();
    ClusterConfig cluster = nodeOptions.clusterConfig(tvu.bind());
    NodeConfig.Builder config = nodeOptions.configure(tvu, cluster);
    rpcProxyOptions.validate(nodeOptions.cluster);
    nodeOptions.source.requireNoLeak(config.build());
    Listeners.requireDistinctTcp(spec, TCP_OPTIONS);
    new RunEffects(spec, nodeOptions, masqueOptions)
        .checkUdpPorts(config.build(), tvu.bind(), cluster.gossip(tvu.bind()));
    var outputs = new OutputPaths(spec);
    outputs.requireFile("--events");
    outputs.requireSocket("--grpc");
    Optional<Path> ledger = nodeOptions.ledger.directory();
    if (ledger.isPresent()) {
      outputs.requireDirectory("--ledger", ledger.get());
    }
    return config;
  }

  /// Returns how this node would use the network.
  public NodeNetwork network() throws ConfigException {
    return new NodeNetwork(nodeOptions, masqueOptions);
  }

  /// Restarts the process as the user set by `--user`. Does nothing if that option is not set, or
  /// if the process already runs as that user.
  public void switchUser() throws ConfigException, InterruptedException {
    userOption.apply(nodeOptions.backend.mayUseXdp());
  }
}
