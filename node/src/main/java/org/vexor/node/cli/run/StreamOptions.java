package org.vexor.node.cli.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.base.MemoryBudget;
import org.vexor.base.net.Target;
import org.vexor.node.cli.files.InputFile;
import org.vexor.node.cli.files.SecretFileConverter;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.node.settings.Secret;
import org.vexor.node.settings.ShownDefault;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.stream.StreamBuffers;
import org.vexor.serve.stream.StreamConfig;
import org.vexor.serve.stream.StreamService;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.serve.stream.nats.NatsCredentials;
import org.vexor.serve.stream.sse.SseConfig;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options for a node's outputs: gRPC, server-sent events, NATS and forwarded shreds.
final class StreamOptions implements Validated {
  private static final int MAX_GRPC_REQUEST_MIB = 256;
  private static final int MAX_NATS_REPLICAS = 5;

  @Option(
      names = "--grpc",
      paramLabel = "[ADDR:]PORT",
      description =
          "TCP address on which to serve the Yellowstone and Jito ShredStream gRPC APIs, or unix:PATH"
              + " for a Unix socket; ADDR defaults to loopback (default: none)")
  private @Nullable String grpcAddress;

  @Option(
      names = "--grpc-cert",
      paramLabel = "FILE",
      converter = InputFile.class,
      description =
          "PEM certificate chain that enables TLS on the gRPC port; reloaded when it"
              + " changes (default: plaintext)")
  private @Nullable Path grpcCertificate;

  @Option(
      names = "--grpc-key",
      paramLabel = "FILE",
      converter = InputFile.class,
      description = "PEM private key of --grpc-cert (default: in the certificate file)")
  private @Nullable Path grpcKey;

  @Option(
      names = "--grpc-meta",
      description =
          "Add a placeholder 'meta' field to Yellowstone transactions, for clients such as Carbon and Vixen. It has the loaded addresses, and always reports success")
  private boolean grpcPlaceholderMeta;

  @Option(
      names = "--no-grpc-compression",
      description = "Never compress gRPC responses; compression uses up to one CPU core")
  private boolean noGrpcCompression;

  @Option(
      names = "--grpc-entries-ignore-gaps",
      description =
          "Keep ShredStream calls open after a gap, for clients that never reconnect. The node counts and logs the gap, but the client is not told")
  private boolean grpcEntriesIgnoreGaps;

  @ShownDefault("4")
  @Option(
      names = "--grpc-max-request",
      paramLabel = "MIB",
      description =
          "Maximum size of a gRPC request in MiB; one MiB holds about 22,000 account"
              + " addresses (default: 4)")
  private @Nullable Integer grpcMaxRequestMib;

  @Option(
      names = "--sse",
      paramLabel = "[ADDR:]PORT",
      description =
          "TCP address on which to serve server-sent events, at the path /entries; ADDR"
              + " defaults to loopback (default: none)")
  private @Nullable String sseAddress;

  @Option(
      names = "--sse-origin",
      paramLabel = "ORIGIN",
      split = ",",
      description =
          "Web origins that may read server-sent events (CORS), or * for all (default: none)")
  private List<String> sseOrigins = List.of();

  @Secret
  @Option(
      names = "--stream-tokens",
      paramLabel = "FILE",
      converter = SecretFileConverter.class,
      description =
          "File of 'NAME TOKEN' lines that authenticate gRPC and server-sent event"
              + " clients; reloaded when it changes (default: no authentication)")
  private @Nullable Path tokensFile;

  @ShownDefault("256")
  @Option(
      names = "--stream-max-subscribers",
      paramLabel = "N",
      description =
          "Maximum number of gRPC and server-sent event subscriptions (default: 256;"
              + " less with a heap below 1.5 GiB)")
  private @Nullable Integer maxSubscribers;

  @Option(
      names = "--stream-max-filters",
      paramLabel = "N",
      defaultValue = "" + StreamLimits.DEFAULT_FILTERS,
      description = "Maximum number of filters in one gRPC request (default ${DEFAULT-VALUE})")
  private int maxFilters;

  @ShownDefault("2500000")
  @Option(
      names = "--stream-max-accounts",
      paramLabel = "N",
      description =
          "Maximum number of account addresses in the filters of all gRPC subscriptions;"
              + " each takes 60 bytes of heap (default: 2500000; less with a heap below 1.5 GiB)")
  private @Nullable Integer maxAccounts;

  @Mixin private LookupTableOptions lookupTables = new LookupTableOptions();

  @Option(
      names = "--forward",
      paramLabel = "ADDR:PORT",
      split = ",",
      description =
          "UDP addresses to forward every received or recovered shred to, except those"
              + " that a --source with the prefix private+ withholds (default: none)")
  private List<String> forwardAddresses = List.of();

  @Option(
      names = "--nats",
      paramLabel = "URL",
      description =
          "URL of the NATS JetStream server to publish block entries to; for a NATS"
              + " cluster, separate the URLs with commas (default: none)")
  private @Nullable String natsUrls;

  @Option(
      names = "--nats-stream",
      paramLabel = "NAME",
      defaultValue = "vexor",
      description =
          "Name and subject prefix of the NATS stream, which is created if absent"
              + " (default ${DEFAULT-VALUE})")
  private String natsStream = "";

  @Secret
  @Option(
      names = "--nats-creds",
      paramLabel = "FILE",
      converter = SecretFileConverter.class,
      description = "NATS credentials file: a .creds file, or a user's NKey seed (default: none)")
  private @Nullable Path natsCredentials;

  @Option(
      names = "--nats-cert",
      paramLabel = "FILE",
      converter = InputFile.class,
      description = "PEM client certificate chain for mutual TLS with NATS (default: none)")
  private @Nullable Path natsCertificate;

  @Option(
      names = "--nats-key",
      paramLabel = "FILE",
      converter = InputFile.class,
      description = "PEM private key of --nats-cert (default: in the certificate file)")
  private @Nullable Path natsKey;

  @Option(
      names = "--nats-domain",
      paramLabel = "NAME",
      description = "JetStream domain of the NATS stream (default: that of the server)")
  private @Nullable String natsDomain;

  @Option(
      names = "--nats-max-size",
      paramLabel = "MIB",
      description =
          "Maximum size of the NATS stream in MiB if the node creates it; the oldest messages"
              + " are removed first (default: no limit)")
  private @Nullable Integer natsMaxMib;

  @Option(
      names = "--nats-replicas",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of replicas of the NATS stream if the node creates it; use 3 on a NATS"
              + " cluster (default ${DEFAULT-VALUE})")
  private int natsReplicas;

  void configure(NodeConfig.Builder node, MemoryLimits memory) throws ConfigException {
    ConfigException.parse("--forward", () -> node.forwardTo(forwardAddresses));
    require(grpcKey == null || grpcCertificate != null, "--grpc-key requires --grpc-cert");
    require(
        grpcAddress != null || (grpcCertificate == null && !grpcPlaceholderMeta),
        "--grpc-cert and --grpc-meta require --grpc");
    require(sseAddress != null || sseOrigins.isEmpty(), "--sse-origin requires --sse");
    require(
        grpcAddress != null || sseAddress != null || tokensFile == null,
        "--stream-tokens requires --grpc or --sse");
    require(natsUrls != null || natsCredentials == null, "--nats-creds requires --nats");
    require(
        natsUrls != null || (natsCertificate == null && natsDomain == null && natsMaxMib == null),
        "--nats-cert, --nats-domain and --nats-max-size require --nats");
    require(natsKey == null || natsCertificate != null, "--nats-key requires --nats-cert");
    if (grpcAddress == null && natsUrls == null && sseAddress == null) {
      return;
    }
    if (maxFilters > MemoryBudget.STREAM_FILTERS.limit()) {
      int _ = memory.resolve("--stream-max-filters", maxFilters, MemoryBudget.STREAM_FILTERS);
    }
    int subscribers =
        memory.resolve("--stream-max-subscribers", maxSubscribers, MemoryBudget.STREAM_SUBSCRIBERS);
    int accounts =
        memory.resolve("--stream-max-accounts", maxAccounts, MemoryBudget.STREAM_ACCOUNTS);
    int requestMib =
        memory.resolve("--grpc-max-request", grpcMaxRequestMib, MemoryBudget.GRPC_REQUEST);
    var limits =
        new StreamLimits(
            requireInRange("--stream-max-subscribers", subscribers, Integer.MAX_VALUE),
            requireInRange("--stream-max-filters", maxFilters, Integer.MAX_VALUE),
            requireInRange("--stream-max-accounts", accounts, Integer.MAX_VALUE));
    int requestBytes = requireInRange("--grpc-max-request", requestMib, MAX_GRPC_REQUEST_MIB) << 20;
    Optional<GrpcConfig.Tls> tls =
        Optional.ofNullable(grpcCertificate)
            .map(file -> new GrpcConfig.Tls(file, grpcKey == null ? file : grpcKey));
    node.service(
        new StreamService(
            new StreamConfig(
                grpcAddress()
                    .map(
                        listenAddress ->
                            new GrpcConfig(
                                listenAddress,
                                tls,
                                requestBytes,
                                grpcPlaceholderMeta,
                                !noGrpcCompression,
                                grpcEntriesIgnoreGaps)),
                parseListenAddress("--sse", sseAddress)
                    .map(listenAddress -> new SseConfig(listenAddress, sseOrigins)),
                natsUrls == null ? Optional.empty() : Optional.of(natsConfig(natsUrls)),
                Optional.ofNullable(tokensFile),
                limits,
                lookupTables.maxBytes(memory),
                natsUrls == null ? StreamBuffers.DEFAULT : StreamBuffers.WITH_NATS)));
  }

  private Optional<? extends SocketAddress> grpcAddress() throws ConfigException {
    Optional<SocketAddress> unix =
        ListenAddress.unixAddress("--grpc", Objects.requireNonNullElse(grpcAddress, ""));
    return unix.isPresent() ? unix : parseListenAddress("--grpc", grpcAddress);
  }

  private static Optional<InetSocketAddress> parseListenAddress(
      String option, @Nullable String text) throws ConfigException {
    return text == null ? Optional.empty() : Optional.of(ListenAddress.socketAddress(option, text));
  }

  private NatsConfig natsConfig(String urls) throws ConfigException {
    require(
        natsStream.matches("[A-Za-z0-9_-]{1,64}"),
        "--nats-stream '" + natsStream + "': use 1 to 64 letters, digits, '-' and '_'");
    require(
        natsDomain == null || natsDomain.matches("[A-Za-z0-9_-]{1,64}"),
        "--nats-domain '" + natsDomain + "': use 1 to 64 letters, digits, '-' and '_'");
    String invalidUrlMessage = "--nats: expected a URL such as nats://USER:PASSWORD@HOST:4222";
    List<URI> servers = new ArrayList<>();
    for (String url : urls.split(",", -1)) {
      try {
        servers.add(URI.create(url.contains("://") ? url : "nats://" + url));
      } catch (IllegalArgumentException _) {
        // Omit the cause, because its message may contain the password.
        throw new ConfigException(invalidUrlMessage);
      }
      URI server = servers.getLast();
      require(
          server.getHost() != null,
          invalidUrlMessage + "; this one " + Target.describeInvalidHost(server));
    }
    return new NatsConfig(
        servers,
        natsStream,
        Optional.ofNullable(natsCredentials),
        Optional.ofNullable(natsCertificate)
            .map(file -> new NatsConfig.Certificate(file, natsKey == null ? file : natsKey)),
        Optional.ofNullable(natsDomain),
        requireInRange("--nats-replicas", natsReplicas, MAX_NATS_REPLICAS),
        natsMaxMib == null
            ? Optional.empty()
            : Optional.of(
                (long) requireInRange("--nats-max-size", natsMaxMib, Integer.MAX_VALUE) << 20));
  }

  /// Returns `value` if it is between 1 and `max`, inclusive, and throws otherwise.
  private static int requireInRange(String option, int value, int max) throws ConfigException {
    require(
        value >= 1 && value <= max,
        "%s %d: must be between 1 and %d".formatted(option, value, max));
    return value;
  }

  private static void require(boolean condition, String message) throws ConfigException {
    if (!condition) {
      throw new ConfigException(message);
    }
  }

  @Override
  public List<?> validate() throws ConfigException {
    try {
      return List.of(
          new AccessControl(Optional.ofNullable(tokensFile), StreamLimits.DEFAULT),
          natsCredentials == null ? List.of() : List.of(new NatsCredentials(natsCredentials)),
          loadTlsIdentity("--grpc-cert", grpcCertificate, grpcKey),
          loadTlsIdentity("--nats-cert", natsCertificate, natsKey));
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Loads a certificate chain and its private key, or returns empty if `certificateFile` is null.
  /// If `keyFile` is null, the key is read from the certificate file.
  private static Optional<TlsIdentity> loadTlsIdentity(
      String option, @Nullable Path certificateFile, @Nullable Path keyFile)
      throws ConfigException {
    try {
      return Optional.ofNullable(certificateFile)
          .map(file -> TlsIdentity.fromPem(file, keyFile == null ? file : keyFile));
    } catch (IllegalArgumentException | UncheckedIOException e) {
      throw new ConfigException(option + ": " + e.getMessage(), e);
    }
  }
}
