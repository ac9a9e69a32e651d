package org.vexor.node.cli.send;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.LeaderListOptions;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.node.cli.options.Validated;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.LatestBlockhash;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.ComputeBudgetProgram;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.TransactionSubmitter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor transfer`: signs SOL transfers and sends them to the leaders over QUIC.
/// [TransactionSubmitter] is the sender, which tracks each transaction until it lands (is included
/// in a block) or expires.
@Command(
    name = "transfer",
    description = {
      "Sign SOL transfers, send them to the leaders and confirm them.",
      "Example: vexor transfer --cluster devnet --identity payer.json --to PUBKEY --lamports 1000000",
      "Each transfer lists a random extra account (a reference key, as in Solana Pay), so that equal transfers with the same blockhash are not deduplicated."
    },
    exitCodeList = {"1:A transfer failed or was not confirmed"})
public final class TransferCommand implements Callable<Integer>, Validated {
  private static final long NS_PER_SECOND = 1_000_000_000L;
  private static final long POLL_INTERVAL_NS = 5_000_000;
  private static final int MAX_COUNT = 50_000;

  /// The cost of a transfer and of two Compute Budget instructions. The priority fee is charged for
  /// the requested units.
  private static final int COMPUTE_UNITS = 3 * 150;

  /// The largest `--count` for which the JDK's Ed25519 signer is used instead of the native one.
  /// The JDK creates this many signatures in less time than the native library takes to load.
  private static final int MAX_JDK_SIGNATURES = 20;

  @Spec private CommandSpec spec;

  @Option(
      names = "--identity",
      paramLabel = "KEYPAIR",
      description = "Keypair file of the sender and fee payer (default: the Solana CLI's keypair)")
  private @Nullable Path identityFile;

  @Option(
      names = "--to",
      paramLabel = "PUBKEY",
      required = true,
      description = "Recipient's address")
  private String recipientAddress = "";

  @Option(
      names = "--allow-unfunded-recipient",
      description =
          "Send even if the recipient has no balance, as for a first payment to a new key")
  private boolean allowsUnfundedRecipient;

  @Option(
      names = "--lamports",
      paramLabel = "N",
      required = true,
      description = "Amount of each transfer in lamports")
  private long lamports;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of transfers, 1 to 50000 (default ${DEFAULT-VALUE})")
  private int transferCount;

  @Option(
      names = "--rate",
      paramLabel = "TPS",
      defaultValue = "500",
      description = "Transfers per second (default ${DEFAULT-VALUE})")
  private int transfersPerSecond;

  @Option(
      names = "--with-compute-unit-price",
      paramLabel = "MICROLAMPORTS",
      defaultValue = "0",
      description =
          "Priority fee per compute unit, in millionths of a lamport; a transfer requests "
              + COMPUTE_UNITS
              + " units (default ${DEFAULT-VALUE})")
  private long computeUnitPrice;

  @Option(
      names = "--json",
      description = "Print one JSON line per transaction, with its delivery history")
  private boolean json;

  @Mixin private final LandingOptions landingOptions = new LandingOptions();
  @Mixin private final LeaderListOptions leaderListOptions = new LeaderListOptions();
  @Mixin private final MasqueOptions masqueOptions = new MasqueOptions();

  @Override
  public Integer call() throws ConfigException {
    if (transferCount < 1
        || transferCount > MAX_COUNT
        || transfersPerSecond < 1
        || lamports < 0
        || computeUnitPrice < 0) {
      throw new ConfigException(
          "--count must be 1 to "
              + MAX_COUNT
              + ", --rate at least 1, and --lamports and --with-compute-unit-price at least 0");
    }
    SolanaConfig config = SolanaConfig.ofCurrentUser(spec);
    PrintWriter messages = spec.commandLine().getErr();
    Keypair payer = loadPayer(config, messages);
    landingOptions.applyDefaults(config, masqueOptions, messages);
    Pubkey recipient = ConfigException.parse("--to", () -> Pubkey.fromBase58(recipientAddress));
    PrintWriter out = spec.commandLine().getOut();
    // Print the delivery steps only if there is exactly one transfer and --json is not set.
    HistoryListener stepListener =
        transferCount == 1 && !json ? LandingReport.stepPrinter(out) : HistoryListener.NONE;
    try (var _ = landingOptions.applyLeaderList(leaderListOptions, messages);
        RpcClient client = landingOptions.createRpcClient();
        MasqueOptions.Outbound outbound = masqueOptions.open(messages)) {
      ClusterRpc rpc = new ClusterRpc(client);
      if (!allowsUnfundedRecipient) {
        requireFunded(rpc, recipient);
      }
      try (TransactionSubmitter submitter =
          landingOptions.startSender(
              rpc,
              landingOptions.createLink(messages),
              outbound.egress(),
              payer,
              stepListener,
              messages::println)) {
        SendTransactionService service = submitter.service();
        return awaitAndReport(service, send(service, rpc, payer, recipient), out);
      }
    }
  }

  /// Addresses have no checksum, so an empty account is the only sign of a mistyped one.
  private static void requireFunded(ClusterRpc rpc, Pubkey recipient) throws ConfigException {
    try {
      if (rpc.balance(recipient) == 0) {
        throw new ConfigException(
            "the recipient %s has no balance, so nothing was sent; check the address, and set --allow-unfunded-recipient if it is a new key"
                .formatted(recipient));
      }
    } catch (RpcException e) {
      throw new ConfigException(
          "cannot check the recipient's balance, so nothing was sent: " + e.getMessage(), e);
    }
  }

  private Keypair loadPayer(SolanaConfig config, PrintWriter messages) throws ConfigException {
    if (identityFile != null) {
      return TransactionFiles.keypair("--identity", identityFile);
    }
    Path file = config.keypairFile();
    messages.println("fee payer: the Solana CLI's keypair " + file);
    return TransactionFiles.keypair("Solana CLI keypair", file);
  }

  /// Signs and submits the transfers at the requested rate, and returns them by signature.
  private Map<Signature, byte[]> send(
      SendTransactionService service, ClusterRpc rpc, Keypair payer, Pubkey recipient)
      throws ConfigException {
    TransactionSigner signer =
        TransactionSigner.of(
            transferCount <= MAX_JDK_SIGNATURES
                ? Ed25519Signer.ofJdk(payer)
                : new Ed25519Signer(payer));
    BlockhashCache blockhashes = new BlockhashCache(rpc);
    SecureRandom random = new SecureRandom();
    Map<Signature, byte[]> transfers = new LinkedHashMap<>();
    PrintWriter signatures =
        transferCount == 1 && !json ? spec.commandLine().getOut() : spec.commandLine().getErr();
    long startNs = System.nanoTime();
    for (int i = 0; i < transferCount; i++) {
      long dueNs = startNs + i * NS_PER_SECOND / transfersPerSecond;
      while (System.nanoTime() - dueNs < 0) {
        LockSupport.parkNanos(dueNs - System.nanoTime());
      }
      BlockhashCache.CachedBlockhash current = blockhashes.current();
      Transaction transfer =
          signTransfer(signer, recipient, randomReference(random), current.blockhash());
      if (i == 0) {
        // Simulate only the first transfer; the others are equivalent.
        var _ = landingOptions.preflight(rpc, List.of(transfer.toByteArray()));
      }
      Signature signature = transfer.signatures().getFirst();
      byte[] bytes = transfer.toByteArray();
      transfers.put(signature, bytes);
      // Before sending, since the transfer may land even if this command is stopped.
      signatures.println("signature  " + signature);
      signatures.flush();
      service.submit(SendRequest.of(signature, bytes, current.lastValidSlot()));
    }
    return transfers;
  }

  /// Returns a random key to add to a transfer, so that otherwise equal transfers get different
  /// signatures.
  private static Pubkey randomReference(SecureRandom random) {
    byte[] bytes = new byte[Pubkey.LENGTH];
    random.nextBytes(bytes);
    return Pubkey.of(bytes);
  }

  private Transaction signTransfer(
      TransactionSigner from, Pubkey recipient, Pubkey reference, Hash blockhash) {
    var message =
        new MessageBuilder(from.pubkey())
            .add(SystemProgram.transfer(from.pubkey(), recipient, lamports, reference));
    if (computeUnitPrice > 0) {
      message
          .add(ComputeBudgetProgram.setComputeUnitLimit(COMPUTE_UNITS))
          .add(ComputeBudgetProgram.setComputeUnitPrice(computeUnitPrice));
    }
    return Transaction.sign(message.buildLegacy(blockhash), List.of(from));
  }

  /// Waits for the outcomes of all transfers, prints the report, and returns the exit code.
  private int awaitAndReport(
      SendTransactionService service, Map<Signature, byte[]> transfers, PrintWriter out)
      throws ConfigException {
    while (service.unconfirmedCount() > 0) {
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    LandingReport report =
        new LandingReport(
            service.history(),
            List.copyOf(transfers.keySet()),
            Optional.of(landingOptions.sendOptions().commitment()));
    if (json) {
      report.printJson(out);
    } else {
      report.printText(out);
    }
    for (Signature signature : report.unknown()) {
      spec.commandLine()
          .getErr()
          .printf(
              "the outcome of %s is unknown; to retry without paying twice, pass this to vexor send: %s%n",
              signature, Base64.getEncoder().encodeToString(transfers.get(signature)));
    }
    return report.isSuccess() ? 0 : 1;
  }

  /// Caches the latest blockhash for five seconds.
  private static final class BlockhashCache {
    private static final long REFRESH_INTERVAL_NS = 5 * NS_PER_SECOND;

    private final ClusterRpc rpc;
    private long fetchedAtNs;
    private Optional<CachedBlockhash> cached = Optional.empty();

    /// A recent blockhash and its expiry.
    ///
    /// @param lastValidSlot the estimated slot after which the blockhash has expired
    record CachedBlockhash(Hash blockhash, long lastValidSlot) {}

    BlockhashCache(ClusterRpc rpc) {
      this.rpc = rpc;
    }

    /// Returns the cached blockhash, and refreshes it first if it is too old. If the refresh fails,
    /// returns the old blockhash.
    ///
    /// @throws ConfigException if the request fails and no blockhash is cached
    CachedBlockhash current() throws ConfigException {
      if (cached.isPresent() && System.nanoTime() - fetchedAtNs < REFRESH_INTERVAL_NS) {
        return cached.get();
      }
      try {
        LatestBlockhash latest = rpc.latestBlockhash();
        long remainingBlocks = Math.max(0, latest.lastValidBlockHeight() - rpc.blockHeight());
        cached =
            Optional.of(
                new CachedBlockhash(
                    latest.blockhash(),
                    rpc.slot() + SendTransactionService.slotsFor(remainingBlocks)));
        fetchedAtNs = System.nanoTime();
      } catch (RpcException e) {
        if (cached.isEmpty()) {
          throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
      }
      return cached.orElseThrow();
    }
  }

  /// Reads and returns the `--identity` keypair, if that option is set, for `vexor config check`.
  /// `--to`, `--lamports`, `--count` and `--rate` are checked only when the command runs.
  @Override
  public List<?> validate() throws ConfigException {
    return identityFile == null
        ? List.of()
        : List.of(TransactionFiles.keypair("--identity", identityFile));
  }
}
