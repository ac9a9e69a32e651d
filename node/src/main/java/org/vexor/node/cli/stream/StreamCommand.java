package org.vexor.node.cli.stream;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.vexor.base.net.Target;
import org.vexor.base.text.Urls;
import org.vexor.node.cli.files.InputFile;
import org.vexor.node.cli.files.SecretFileConverter;
import org.vexor.node.cli.options.ReportOptions;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.node.log.Timestamps;
import org.vexor.node.settings.Secret;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateDeshredTransactionInfo;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.solana.Base58;
import org.vexor.solana.Pubkey;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor stream`: prints transactions from a node's gRPC stream as their shreds arrive, before
/// they are executed. It also prints changes in the status of slots.
@Command(
    name = "stream",
    description = {
      "Print the transactions of a node's gRPC stream as they arrive.",
      "Example: vexor stream http://127.0.0.1:9010 --account PUBKEY --json",
      "Works with 'vexor run --grpc' and any other server that implements the Yellowstone gRPC method SubscribeDeshred. Runs until Ctrl-C or until the server ends the call."
    })
public final class StreamCommand implements Callable<Integer>, Validated {
  private static final int HTTPS_PORT = 443;

  /// How long to wait for a node that is still starting.
  private static final Duration START_WAIT = Duration.ofSeconds(60);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  @Parameters(
      paramLabel = "URL",
      description = "gRPC endpoint: http://HOST:PORT, https://HOST[:PORT] or unix:PATH")
  private String url = "";

  @Option(
      names = "--account",
      paramLabel = "PUBKEY",
      split = ",",
      description = "Print only transactions that use one of these accounts (default: all)")
  private List<String> accounts = List.of();

  @Option(
      names = "--signer",
      paramLabel = "PUBKEY",
      split = ",",
      description =
          "Print only transactions that one of these accounts has signed. Other servers than Vexor may ignore it")
  private List<String> signers = List.of();

  @Option(
      names = "--exclude-signer",
      paramLabel = "PUBKEY",
      split = ",",
      description =
          "Omit transactions that one of these accounts has signed. Other servers than Vexor may ignore it")
  private List<String> excludedSigners = List.of();

  @Option(
      names = "--instruction",
      paramLabel = "FILTER",
      description =
          "Print only transactions with such a top-level instruction: PROGRAM[,OFFSET=HEX...][,size=BYTES]. Repeatable. Other servers than Vexor ignore it")
  private List<String> instructions = List.of();

  @Option(names = "--votes", description = "Include vote transactions")
  private boolean includeVotes;

  @Option(names = "--json", description = "Print one JSON object per line")
  private boolean json;

  @Secret
  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      converter = SecretFileConverter.class,
      description =
          "File with the authentication token to send in the x-token header (default: none)")
  private @Nullable Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      converter = InputFile.class,
      description = "PEM file with the CA certificates to trust (default: the system's)")
  private @Nullable Path caFile;

  @Spec private CommandSpec spec;

  StreamCommand() {}

  @Override
  public Integer call() throws ConfigException, InterruptedException {
    SubscribeDeshredRequest request = buildRequest();
    Supplier<GrpcClient> clients = clients();
    Status finalStatus = subscribe(clients, request);
    String server = Urls.redact(url);
    if (isUnreachable(finalStatus)) {
      spec.commandLine()
          .getErr()
          .printf("cannot connect to %s; retrying for %d s%n", server, START_WAIT.toSeconds());
    }
    long startNs = System.nanoTime();
    while (isUnreachable(finalStatus) && System.nanoTime() - startNs < START_WAIT.toNanos()) {
      Thread.sleep(RETRY_INTERVAL);
      finalStatus = subscribe(clients, request);
    }
    // If standard output was closed, as by `head` in a pipeline, exit normally. Any other end of
    // the stream is an error.
    if (spec.commandLine().getOut().checkError()) {
      return 0;
    }
    throw new ConfigException(server + ": " + GrpcClient.describe(finalStatus));
  }

  private Status subscribe(Supplier<GrpcClient> clients, SubscribeDeshredRequest request) {
    try (GrpcClient client = clients.get()) {
      return client.subscribe(GeyserGrpc.getSubscribeDeshredMethod(), request, this::print).join();
    }
  }

  /// The JDK has no specific exception for a Unix socket that does not exist.
  private static boolean isUnreachable(Status status) {
    return status.getCause() instanceof ConnectException
        || (status.getCause() instanceof SocketException e
            && String.valueOf(e.getMessage()).startsWith("No such file or directory"));
  }

  /// Reads the files once, since they may be pipes.
  private Supplier<GrpcClient> clients() throws ConfigException {
    Optional<SocketAddress> unix = ListenAddress.unixAddress("URL", url);
    SocketAddress server = unix.isPresent() ? unix.get() : serverAddress();
    Optional<String> token = readToken();
    boolean isTls = url.startsWith("https:");
    if (!isTls && caFile != null) {
      throw new ConfigException("--ca requires an https:// URL");
    }
    ChannelCredentials credentials = isTls ? tlsCredentials() : InsecureChannelCredentials.create();
    return () -> new GrpcClient(server, credentials, token);
  }

  private ChannelCredentials tlsCredentials() throws ConfigException {
    var tls = TlsChannelCredentials.newBuilder();
    if (caFile == null) {
      return tls.build();
    }
    try {
      KeyStore trustStore = KeyStore.getInstance(KeyStore.getDefaultType());
      trustStore.load(null, null);
      for (X509Certificate certificate :
          ((PeerTrust.Authorities) PeerTrust.authorities(caFile)).roots()) {
        trustStore.setCertificateEntry("ca" + trustStore.size(), certificate);
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(trustStore);
      return tls.trustManager(factory.getTrustManagers()).build();
    } catch (IOException
        | GeneralSecurityException
        | IllegalArgumentException
        | UncheckedIOException e) {
      throw new ConfigException("--ca: " + e.getMessage(), e);
    }
  }

  @Override
  public List<?> validate() throws ConfigException {
    return List.of(readToken(), tlsCredentials());
  }

  private InetSocketAddress serverAddress() throws ConfigException {
    // The URL is not quoted, because it may contain credentials.
    String invalidUrlMessage = "invalid gRPC URL: use http://HOST:PORT or https://HOST[:PORT]";
    try {
      URI uri = URI.create(url);
      boolean isTls = "https".equals(uri.getScheme());
      if (!isTls && !"http".equals(uri.getScheme())) {
        throw new ConfigException(invalidUrlMessage);
      }
      if (uri.getHost() == null) {
        throw new ConfigException("the gRPC URL " + Target.describeInvalidHost(uri));
      }
      return InetSocketAddress.createUnresolved(
          uri.getHost(), isTls && uri.getPort() < 0 ? HTTPS_PORT : uri.getPort());
    } catch (IllegalArgumentException e) {
      throw new ConfigException(invalidUrlMessage, e);
    }
  }

  private Optional<String> readToken() throws ConfigException {
    Optional<String> token = ReportOptions.readToken("--token-file", tokenFile);
    if (token.isPresent() && !token.get().matches("[!-~]+")) {
      throw new ConfigException(
          "--token-file " + tokenFile + ": expected one token and nothing else");
    }
    return token;
  }

  private SubscribeDeshredRequest buildRequest() throws ConfigException {
    var filter = SubscribeRequestFilterDeshredTransactions.newBuilder();
    filter
        .addAllAccountInclude(checkKeys("--account", accounts))
        .addAllSignerInclude(checkKeys("--signer", signers))
        .addAllSignerExclude(checkKeys("--exclude-signer", excludedSigners));
    for (String text : instructions) {
      filter.addInstructions(
          ConfigException.parse("--instruction", () -> InstructionOption.parse(text)));
    }
    // "vexor" is an arbitrary name for each filter. Inter-slot updates add slot statuses such as
    // completed and dead.
    return SubscribeDeshredRequest.newBuilder()
        .putDeshredTransactions("vexor", (includeVotes ? filter : filter.setVote(false)).build())
        .putSlots(
            "vexor", SubscribeRequestFilterSlots.newBuilder().setInterslotUpdates(true).build())
        .build();
  }

  private static List<String> checkKeys(String option, List<String> keys) throws ConfigException {
    for (String key : keys) {
      Pubkey _ = ConfigException.parse(option, () -> Pubkey.fromBase58(key));
    }
    return keys;
  }

  /// Prints a transaction, or a slot status other than "first shred received". Cancels the call by
  /// throwing if standard output is closed.
  private void print(SubscribeUpdateDeshred update) {
    PrintWriter out = spec.commandLine().getOut();
    if (update.hasDeshredTransaction()) {
      out.println(formatTransaction(update));
    } else if (update.hasSlot()
        && update.getSlot().getStatus() != SlotStatus.SLOT_FIRST_SHRED_RECEIVED) {
      out.println(formatSlotUpdate(update));
    }
    if (out.checkError()) {
      throw Status.CANCELLED.withDescription("standard output is closed").asRuntimeException();
    }
  }

  private String formatTransaction(SubscribeUpdateDeshred update) {
    long slot = update.getDeshredTransaction().getSlot();
    SubscribeUpdateDeshredTransactionInfo info = update.getDeshredTransaction().getTransaction();
    String signature = Base58.encode(info.getSignature().toByteArray());
    int firstShredIndex = info.getCompletedDataSetStartingShredIndex();
    int lastShredIndex = info.getCompletedDataSetEndingShredIndexExclusive() - 1;
    if (!json) {
      return "slot %d shreds %d to %d: %s%s"
          .formatted(
              slot, firstShredIndex, lastShredIndex, signature, info.getIsVote() ? " (vote)" : "");
    }
    ObjectNode line =
        newEvent("transaction", slot).put("signature", signature).put("vote", info.getIsVote());
    ArrayNode keys =
        line.put("first_shred", firstShredIndex)
            .put("last_shred", lastShredIndex)
            .putArray("accounts");
    info.getTransaction()
        .getMessage()
        .getAccountKeysList()
        .forEach(key -> keys.add(Base58.encode(key.toByteArray())));
    return withTime(line, update);
  }

  /// Formats the new status of a slot. In JSON, a dead slot (one whose block the server has
  /// abandoned) is reported as the event `taken_back`, which means that the consumer should discard
  /// the transactions of that slot.
  private String formatSlotUpdate(SubscribeUpdateDeshred message) {
    SubscribeUpdateSlot update = message.getSlot();
    long slot = update.getSlot();
    if (update.getStatus() == SlotStatus.SLOT_DEAD) {
      return json
          ? withTime(newEvent("taken_back", slot).put("why", update.getDeadError()), message)
          : "slot " + slot + " dead: " + update.getDeadError();
    }
    String status =
        switch (update.getStatus()) {
          case SLOT_COMPLETED -> "complete";
          case SLOT_FINALIZED -> "final";
          default -> (json ? "" : "status ") + update.getStatusValue();
        };
    return json
        ? withTime(newEvent("slot", slot).put("status", status), message)
        : "slot " + slot + " " + status;
  }

  /// Adds the server's time of the update, or the local time if the server sent none.
  private static String withTime(ObjectNode event, SubscribeUpdateDeshred update) {
    var created = update.getCreatedAt();
    Instant time =
        update.hasCreatedAt()
            ? Instant.ofEpochSecond(created.getSeconds(), created.getNanos())
            : Instant.now();
    return event.put("time", Timestamps.of(time)).toString();
  }

  private static ObjectNode newEvent(String name, long slot) {
    return JsonNodeFactory.instance.objectNode().put("event", name).put("slot", slot);
  }
}
