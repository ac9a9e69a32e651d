package org.vexor.node.cli.options;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Target;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.runtime.cluster.PublicCluster;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;
import picocli.CommandLine.Option;

/// `--cluster`: the name of a public cluster or a localnet, which supplies the defaults for the
/// entrypoints, the RPC URL and the genesis hash.
public final class ClusterOption {
  /// The default RPC port of a localnet, and of SDKs and the Solana CLI.
  public static final int LOCALNET_RPC_PORT = 8899;

  private static final Pattern LOCALNET = Pattern.compile("(?i)localnet(?::([1-9][0-9]{0,4}))?");

  /// A localnet that has just started can be slow to respond on a busy host. Without a localnet,
  /// the connection is refused at once.
  private static final Duration DISCOVERY_TIMEOUT = Duration.ofSeconds(60);

  private static final String START_ADVICE =
      "start one with 'vexor localnet', and use the --cluster value that it prints";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /// A placeholder for a localnet's entrypoint, so that options can be validated without a running
  /// localnet.
  private static final Entrypoints UNDISCOVERED = new Entrypoints(List.of("127.0.0.1:0"));

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "mainnet, testnet, devnet or localnet[:RPC_PORT]; sets the default entrypoints and RPC node")
  private @Nullable String name;

  /// Empty until [#pinLocalnet] has succeeded.
  private Optional<Hash> localnetGenesis = Optional.empty();

  /// Returns the name of the localnet whose JSON-RPC server is on `rpcPort`.
  public static String localnetName(int rpcPort) {
    return rpcPort == LOCALNET_RPC_PORT ? "localnet" : "localnet:" + rpcPort;
  }

  public boolean isSet() {
    return name != null;
  }

  /// Returns the option's value, or an empty string.
  public String name() {
    return name == null ? "" : name;
  }

  /// Fills in what `given` lacks, without network access. A localnet's entrypoint is only a
  /// placeholder: to join it, pass the result of [#entrypoints] in `given`. Call [#pinLocalnet]
  /// before using the RPC URLs.
  public ClusterConfig withDefaults(ClusterConfig given) throws ConfigException {
    if (name == null) {
      return given;
    }
    Optional<RpcUrl> localnetUrl = localnetUrl();
    if (localnetUrl.isEmpty()) {
      return given.withDefaults(publicCluster());
    }
    if (given.genesis().isPresent()) {
      requirePrivate(
          given.genesis().get(), "--expected-genesis-hash identifies", "remove that option");
    }
    return new ClusterConfig(
        given.entrypoints().isEmpty() ? UNDISCOVERED : given.entrypoints(),
        given.rpc().isEmpty() ? List.of(localnetUrl.get()) : given.rpc(),
        given.genesis().or(() -> localnetGenesis),
        given.gossipBind());
  }

  /// Returns a configuration that has the given RPC URLs and the cluster's other defaults, as
  /// [#withDefaults] does.
  public ClusterConfig withRpc(List<String> rpcUrls) throws ConfigException {
    return withDefaults(
        new ClusterConfig(
            new Entrypoints(List.of()),
            RpcUrls.parse(rpcUrls),
            Optional.empty(),
            Optional.empty()));
  }

  /// Returns the values of `--entrypoint` if there are any, or else the cluster's entrypoints. A
  /// localnet's entrypoint changes at every start, so it is queried from its RPC node.
  ///
  /// @param rpcUrls the values of `--rpc`, which replace a localnet's default URL
  /// @throws ConfigException if the name is invalid or the localnet does not respond
  public List<String> entrypoints(List<String> given, List<String> rpcUrls) throws ConfigException {
    if (!given.isEmpty() || name == null) {
      return given;
    }
    if (localnetUrl().isEmpty()) {
      return withRpc(rpcUrls).entrypoints().names();
    }
    pinLocalnet(rpcUrls);
    return List.of(discoverEntrypoint(primaryUrl(rpcUrls)));
  }

  /// Queries a localnet's genesis hash from the first RPC URL. [#withDefaults] then expects that
  /// hash of every RPC node, so that no client fails over to another cluster. Does nothing unless
  /// the option names a localnet that is not pinned yet.
  ///
  /// @param rpcUrls the values of `--rpc`, which replace a localnet's default URL
  /// @throws ConfigException if the node does not respond, or serves a public cluster: a validator
  ///   or an RPC proxy has the same default port, and `--rpc` may come from the configuration file
  public void pinLocalnet(List<String> rpcUrls) throws ConfigException {
    pinLocalnet(rpcUrls, Duration.ZERO, _ -> {});
  }

  /// Like [#pinLocalnet(List)], but retries for up to `maxWait` while the node does not respond.
  ///
  /// @param onWait receives one message if the wait begins
  public void pinLocalnet(List<String> rpcUrls, Duration maxWait, Consumer<String> onWait)
      throws ConfigException {
    if (localnetUrl().isEmpty() || localnetGenesis.isPresent()) {
      return;
    }
    long deadlineNs = System.nanoTime() + maxWait.toNanos();
    try (var client = new RpcClient(List.of(primaryUrl(rpcUrls)), DISCOVERY_TIMEOUT)) {
      for (int attempt = 0; localnetGenesis.isEmpty(); attempt++) {
        try {
          Hash genesis = new ClusterRpc(client).genesisHash();
          requirePrivate(
              genesis,
              "the RPC node serves",
              "use the --cluster value that 'vexor localnet' prints, without --rpc");
          localnetGenesis = Optional.of(genesis);
        } catch (RpcException e) {
          if (e.code() != RpcException.NO_RESPONSE || System.nanoTime() - deadlineNs >= 0) {
            throw notFound(e);
          }
          if (attempt == 0) {
            onWait.accept(
                "waiting up to %d s for the localnet: %s; %s"
                    .formatted(maxWait.toSeconds(), e.getMessage(), START_ADVICE));
          }
          Thread.sleep(POLL_INTERVAL);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConfigException("--cluster " + name + ": interrupted while waiting", e);
    }
  }

  private void requirePrivate(Hash genesis, String subject, String fix) throws ConfigException {
    for (PublicCluster cluster : PublicCluster.values()) {
      if (cluster.genesis().equals(genesis)) {
        throw new ConfigException(
            "--cluster %s: %s %s, not a localnet; %s"
                .formatted(name(), subject, cluster.moniker(), fix));
      }
    }
  }

  /// Returns the URL of the RPC node that identifies a localnet.
  private RpcUrl primaryUrl(List<String> rpcUrls) throws ConfigException {
    RpcUrl url = withRpc(rpcUrls).rpc().getFirst();
    // The MASQUE client has not started yet, so a query to another host could bypass it.
    if (!Target.of(url.uri()).isLoopback()) {
      throw new ConfigException(
          "--cluster %s: --rpc %s is not on loopback; use --entrypoint instead of --cluster"
              .formatted(name(), url));
    }
    return url;
  }

  /// Returns the gossip address of the RPC node itself, which has a localnet's only IP echo server.
  private String discoverEntrypoint(RpcUrl url) throws ConfigException {
    try (var client = new RpcClient(List.of(url), DISCOVERY_TIMEOUT)) {
      String identity = client.call("getIdentity").path("identity").asText();
      return new ClusterRpc(client)
          .clusterNodes().stream()
              .filter(node -> node.identity().toString().equals(identity))
              .flatMap(node -> node.gossip().stream())
              .map(address -> Endpoint.of(address).toString())
              .findFirst()
              .orElseThrow(
                  () ->
                      new ConfigException(
                          "--cluster %s: %s reports no gossip address; set --entrypoint HOST:PORT"
                              .formatted(name(), url)));
    } catch (RpcException e) {
      throw notFound(e);
    }
  }

  private ConfigException notFound(RpcException cause) {
    return new ConfigException(
        "--cluster %s: no localnet found: %s; %s"
            .formatted(name(), cause.getMessage(), START_ADVICE),
        cause);
  }

  /// Returns the localnet's RPC URL, or empty if the name is not that of a localnet.
  private Optional<RpcUrl> localnetUrl() {
    Matcher matcher = LOCALNET.matcher(name());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    int port = matcher.group(1) == null ? LOCALNET_RPC_PORT : Integer.parseInt(matcher.group(1));
    return port > 0xffff ? Optional.empty() : Optional.of(RpcUrl.parse("http://127.0.0.1:" + port));
  }

  private PublicCluster publicCluster() throws ConfigException {
    String moniker = name().replaceFirst("(?i)^mainnet$", PublicCluster.MAINNET_BETA.moniker());
    for (PublicCluster cluster : PublicCluster.values()) {
      if (cluster.moniker().equalsIgnoreCase(moniker)) {
        return cluster;
      }
    }
    if (name().matches(".*[/@?].*")) {
      // Not printed, because a URL may contain an API key.
      throw new ConfigException("--cluster takes a name such as mainnet; use --rpc for a URL");
    }
    throw new ConfigException(
        "--cluster '"
            + name
            + "' is not one of mainnet, mainnet-beta, testnet, devnet, localnet, localnet:RPC_PORT");
  }
}
