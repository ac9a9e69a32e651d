package org.vexor.node.cli.vote;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.node.cli.options.OptionEffects;
import org.vexor.node.cli.options.Validated;
import org.vexor.node.cli.send.LandingOptions;
import org.vexor.node.cli.send.TransactionFiles;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.sending.ClusterLink;
import org.vexor.packet.PortException;
import org.vexor.runtime.route.VotePorts;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.vote.VoteParseResult;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.TransactionSubmitter;
import org.vexor.tpu.landing.VoteQuic;
import org.vexor.tpu.vote.VoteDelivery;
import org.vexor.tpu.vote.VoteGuard;
import org.vexor.tpu.vote.VoteOutcome;
import org.vexor.tpu.vote.VoteSender;
import org.vexor.tpu.vote.VoteTransports;
import org.vexor.votor.voter.VoteHistory;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor vote send`: sends one vote. With Alpenglow consensus, the vote goes directly to the other
/// validators. With Tower consensus, it is a copy of an existing vote, which is sent to the leaders
/// as a transaction and has "landed" when it is included in a block.
@Command(
    name = "send",
    description = {
      "Send one vote, with double-vote protection.",
      "Example: vexor vote send --cluster testnet --identity identity.json --vote-account PUBKEY --guard votes --skip 1200",
      "Vexor does not replay blocks, so you specify the vote. On Alpenglow, use --notarize, --finalize or --skip; the vote is sent to the whole validator set.",
      "On Tower, use --like to copy an existing vote; the vote is sent to the next leaders, by default over UDP, and the command waits up to 60 seconds for it to land in a block.",
      "On Tower, leaders include votes only from accounts that are staked in this epoch and were staked at the start of the previous one.",
      "On Alpenglow, the vote history in --guard rejects a vote that conflicts with an earlier one. On Tower, it rejects a second vote for a slot, and a vote for a lower slot or with a lower root."
    },
    exitCodeList = {"1:The vote was refused as unsafe, could not be delivered, or did not land"})
final class VoteSendCommand implements Callable<Integer>, Validated, OptionEffects.Conditional {
  private static final long POLL_INTERVAL_NS = 200_000_000;
  private static final long VOTE_PORT_TIMEOUT_NS = 2_000_000_000L;
  private static final long LANDING_TIMEOUT_NS = 60_000_000_000L;

  @Spec private CommandSpec spec;

  @Option(
      names = "--identity",
      paramLabel = "KEYPAIR",
      required = true,
      description =
          "Keypair file of the validator identity, which also pays the fee of a Tower vote")
  private Path identityFile = Path.of("");

  @Option(
      names = "--authorized-voter",
      paramLabel = "KEYPAIR",
      description = "Keypair file of the authorized voter (default: --identity)")
  private @Nullable Path authorizedVoterFile;

  @Option(
      names = "--vote-account",
      paramLabel = "PUBKEY",
      required = true,
      description = "Address of the vote account")
  private String voteAccount = "";

  @ArgGroup(exclusive = true, multiplicity = "1")
  private VoteContent voteOptions = new VoteContent();

  @Option(
      names = "--guard",
      paramLabel = "DIR",
      required = true,
      description = "Directory for the vote history, which prevents double votes")
  private Path historyDirectory = Path.of("");

  @Option(
      names = "--create-guard",
      description =
          "Start an empty vote history in --guard if the vote account has none; it cannot prevent a conflict with earlier votes")
  private boolean createsHistory;

  @Option(
      names = "--no-vote-udp",
      description = "Tower: do not send the vote over UDP; requires --vote-quic or --vote-gossip")
  private boolean udpDisabled;

  @Option(
      names = "--vote-quic",
      description =
          "Tower: also send the vote to the leaders' QUIC vote ports; requires a staked identity, and --cluster or --entrypoint")
  private boolean quicEnabled;

  @Option(
      names = "--vote-gossip",
      description = "Tower: also push the vote to gossip; requires --cluster or --entrypoint")
  private boolean gossipEnabled;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description =
          "Alpenglow: how long to wait for validators to be found and connected (default ${DEFAULT-VALUE})")
  private int timeoutSeconds = 30;

  @Mixin private final LandingOptions landingOptions = new LandingOptions();
  @Mixin private final MasqueOptions masqueOptions = new MasqueOptions();

  @Override
  public void checkEffects(OptionEffects effects) throws ConfigException {
    boolean isTower = voteOptions.alpenglowVote().isEmpty();
    effects.warnUnless(false, "on votes", "--commitment", "--skip-preflight");
    effects.warnUnless(!isTower, "on Tower votes", "--timeout");
    effects.warnUnless(
        isTower,
        "on Alpenglow votes",
        "--leaders",
        "--ws",
        "--tvu-bind",
        "--strict-leader-keys",
        "--no-vote-udp",
        "--vote-quic",
        "--vote-gossip");
    effects.warnUnless(
        quicEnabled,
        "without --vote-quic, since only QUIC authenticates a leader",
        "--strict-leader-keys");
  }

  @Override
  public Integer call() throws ConfigException {
    OptionEffects.report(spec);
    Keypair identityKeypair = TransactionFiles.keypair("--identity", identityFile);
    Keypair voter =
        authorizedVoterFile == null
            ? identityKeypair
            : TransactionFiles.keypair("--authorized-voter", authorizedVoterFile);
    Pubkey voteAccountKey = voteAccountKey();
    if (timeoutSeconds < 1) {
      throw new ConfigException("--timeout " + timeoutSeconds + ": must be at least 1 second");
    }
    PrintWriter messages = spec.commandLine().getErr();
    Optional<Vote> alpenglowVote = voteOptions.alpenglowVote();
    requireHistory(
        alpenglowVote.isPresent()
            ? VoteHistory.fileOf(historyDirectory, voteAccountKey)
            : VoteGuard.fileOf(historyDirectory, voteAccountKey));
    landingOptions.applyCluster(
        alpenglowVote.isPresent() || quicEnabled || gossipEnabled, masqueOptions);
    if (alpenglowVote.isPresent()) {
      masqueOptions.printWarnings(messages);
      if (masqueOptions.enabledConfig().isPresent()) {
        ProcessLog.of(messages).warn("the MASQUE settings have no effect on Alpenglow votes");
      }
      return new AlpenglowVoteRunner(landingOptions, spec.commandLine().getOut(), messages)
          .send(
              alpenglowVote.get(),
              identityKeypair,
              voter,
              voteAccountKey,
              historyDirectory,
              Duration.ofSeconds(timeoutSeconds));
    }
    VoteParseResult.Vote towerVote = voteOptions.readTowerVote();
    if ((quicEnabled || gossipEnabled) && !landingOptions.hasEntrypoints()) {
      throw new ConfigException(
          "--vote-quic and --vote-gossip need --entrypoint HOST:PORT or --cluster NAME");
    }
    if (udpDisabled && !quicEnabled && !gossipEnabled) {
      throw new ConfigException(
          "--no-vote-udp needs another transport: --vote-quic or --vote-gossip");
    }
    try (RpcClient client = landingOptions.createRpcClient();
        MasqueOptions.Outbound outbound = masqueOptions.open(messages);
        VoteGuard voteHistory = VoteGuard.open(historyDirectory, voteAccountKey)) {
      AlpenglowVoteRunner.requireTowerCluster(client);
      ClusterRpc rpc = new ClusterRpc(client);
      Optional<ClusterLink> link = landingOptions.createGossipLink(messages);
      try (TransactionSubmitter submitter =
              landingOptions.startSender(
                  rpc,
                  link,
                  outbound.egress(),
                  identityKeypair,
                  HistoryListener.NONE,
                  messages::println);
          @Nullable VoteQuic quicSender = quicEnabled ? submitter.votes(messages::println) : null;
          VotePorts ports = new VotePorts(outbound.egress(), landingOptions.localAddress())) {
        if (quicEnabled) {
          awaitQuicVotePort(submitter);
        }
        VoteSender sender =
            new VoteSender(
                new VoteSender.Voter(
                    TransactionSigner.of(identityKeypair),
                    TransactionSigner.of(voter),
                    voteAccountKey),
                voteHistory,
                nowNs -> submitter.service().plan(),
                new VoteTransports(
                    udpDisabled ? Optional.empty() : Optional.of(ports),
                    Optional.ofNullable(quicSender),
                    gossipEnabled ? link.map(ClusterLink::votes) : Optional.empty()));
        VoteOutcome outcome =
            sender.send(towerVote.vote(), rpc.latestBlockhash().blockhash(), System.nanoTime());
        return reportAndAwaitLanding(outcome, rpc, voteAccountKey);
      }
    } catch (IOException | PortException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  private Pubkey voteAccountKey() throws ConfigException {
    return ConfigException.parse("--vote-account", () -> Pubkey.fromBase58(voteAccount));
  }

  /// Refuses to start an empty history, which would admit a vote that conflicts with earlier ones.
  private void requireHistory(Path history) throws ConfigException {
    if (!createsHistory && Files.notExists(history)) {
      throw new ConfigException(
          "the vote history %s does not exist; correct --guard, or set --create-guard for the account's first vote"
              .formatted(history.toAbsolutePath()));
    }
  }

  /// Waits until the leader plan has a QUIC vote port. Only gossip lists those ports, and the plan
  /// is refreshed periodically, so it may still hold the addresses from the RPC node.
  private static void awaitQuicVotePort(TransactionSubmitter submitter) {
    boolean _ =
        LandingOptions.await(
            () ->
                submitter.service().plan().targets().stream()
                    .anyMatch(leader -> leader.contact().voteQuic().isPresent()),
            VOTE_PORT_TIMEOUT_NS);
  }

  private void warnOfMissingQuicVotePort() {
    ProcessLog.of(spec.commandLine().getErr())
        .warn(
            "--vote-quic: the vote was not sent over QUIC, because gossip lists no QUIC vote port for the next leaders; check --entrypoint");
  }

  /// Prints the outcome of a Tower vote, waits for it to land if it was sent, and returns the exit
  /// code.
  private int reportAndAwaitLanding(VoteOutcome outcome, ClusterRpc rpc, Pubkey voteAccountKey)
      throws RpcException {
    PrintWriter out = spec.commandLine().getOut();
    return switch (outcome) {
      case VoteOutcome.Refused refused -> {
        out.println(
            "refused: "
                + refused.reason()
                + refused.last().map(last -> ", the last vote was for " + last.slot()).orElse(""));
        out.flush();
        yield 1;
      }
      // No leader is known to send the vote to.
      case VoteOutcome.NobodyKnown noLeader -> {
        out.println("not sent, and not recorded: " + noLeader.troubles());
        out.flush();
        if (quicEnabled) {
          warnOfMissingQuicVotePort();
        }
        yield 1;
      }
      case VoteOutcome.Sent sent -> {
        out.println("vote for slot " + sent.slot() + ", signature " + sent.signature());
        for (VoteDelivery delivery : sent.deliveries()) {
          out.println(
              "  "
                  + (delivery.accepted() ? "sent to " : "could not send to ")
                  + delivery.leader()
                  + " at "
                  + delivery.address().getHostString()
                  + ":"
                  + delivery.address().getPort()
                  + " over "
                  + delivery.transport()
                  + " for slot "
                  + delivery.slot());
        }
        if (quicEnabled
            && sent.deliveries().stream()
                .noneMatch(each -> each.transport() == VoteDelivery.Way.QUIC)) {
          warnOfMissingQuicVotePort();
        }
        if (gossipEnabled) {
          out.println(sent.gossiped() ? "  pushed to gossip" : "  could not be pushed to gossip");
        }
        out.flush();
        boolean hasSucceeded = awaitLanding(sent, rpc, out);
        if (!hasSucceeded && rpc.voteAccountStake(voteAccountKey).orElse(0) == 0) {
          out.println(
              "  the vote account has no stake in this epoch, so leaders silently drop its votes");
          out.flush();
        }
        yield hasSucceeded ? 0 : 1;
      }
    };
  }

  /// Waits until the vote transaction is in a block, and prints the result.
  ///
  /// @return whether the vote landed without an error before the timeout
  private static boolean awaitLanding(VoteOutcome.Sent sent, ClusterRpc rpc, PrintWriter out)
      throws RpcException {
    long startNs = System.nanoTime();
    while (System.nanoTime() - startNs < LANDING_TIMEOUT_NS) {
      Optional<SignatureStatus> status =
          rpc.signatureStatuses(List.of(sent.signature())).getFirst();
      if (status.isPresent()) {
        out.println(
            "landed in slot "
                + status.get().slot()
                + status.get().error().map(error -> ", but failed: " + error).orElse(""));
        out.flush();
        return status.get().error().isEmpty();
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    out.println("timed out waiting for the vote to land");
    out.flush();
    return false;
  }

  /// Reads the files of `--identity` and `--authorized-voter` for `vexor config check` and returns
  /// the keypairs. Also checks that the vote history exists, for either consensus.
  @Override
  public List<?> validate() throws ConfigException {
    var keypairs = new ArrayList<Keypair>();
    // The path is empty if --identity is not set.
    if (!identityFile.toString().isEmpty()) {
      keypairs.add(TransactionFiles.keypair("--identity", identityFile));
    }
    if (authorizedVoterFile != null) {
      keypairs.add(TransactionFiles.keypair("--authorized-voter", authorizedVoterFile));
    }
    if (spec.commandLine().getParseResult().hasMatchedOption("--guard")) {
      if (voteAccount.isEmpty()) {
        requireHistory(historyDirectory);
      } else if (Files.notExists(VoteGuard.fileOf(historyDirectory, voteAccountKey()))) {
        requireHistory(VoteHistory.fileOf(historyDirectory, voteAccountKey()));
      }
    }
    return keypairs;
  }
}
