package org.vexor.node.cli.vote;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.node.cli.send.LandingOptions;
import org.vexor.node.sending.ClusterLink;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.runtime.cluster.AlpenglowGenesis;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsLibrary;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RankMapRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.turbine.verify.SlotLeaders;
import org.vexor.votor.transport.VotorClose;
import org.vexor.votor.voter.VoteHistory;

/// Implements `vexor vote send` for Alpenglow consensus, in which votes are sent directly to the
/// other validators. (In the older Tower consensus, votes are transactions.) This class opens the
/// vote history (the record of sent votes, which prevents double votes), fetches the validator set,
/// joins gossip, sends the vote with [AlpenglowVoteSender] and prints the outcome.
///
/// [VoteSendCommand] calls [#requireTowerCluster] before it sends a Tower vote.
final class AlpenglowVoteRunner {
  private final LandingOptions clusterOptions;
  private final PrintWriter out;
  private final PrintWriter messages;

  AlpenglowVoteRunner(LandingOptions clusterOptions, PrintWriter out, PrintWriter messages) {
    this.clusterOptions = clusterOptions;
    this.out = out;
    this.messages = messages;
  }

  /// Fails if the cluster runs Alpenglow, where a Tower vote would fail and still cost a fee.
  static void requireTowerCluster(RpcClient rpc) throws ConfigException, RpcException {
    OptionalLong genesisSlot = AlpenglowGenesis.slot(rpc);
    if (genesisSlot.isPresent()) {
      throw new ConfigException(
          "the cluster has run Alpenglow since slot "
              + genesisSlot.getAsLong()
              + ", so a vote transaction would fail and still cost a fee; use --notarize SLOT:BLOCK_ID, --finalize SLOT or --skip SLOT instead of --like");
    }
  }

  /// Sends a vote to the validator set.
  ///
  /// @param identity the validator's identity
  /// @param voter the vote account's authorized voter
  /// @param timeout how long to wait for validators to be found and connected
  /// @return the exit code: 0 if at least one validator was reached, otherwise 1
  int send(
      Vote vote,
      Keypair identity,
      Keypair voter,
      Pubkey voteAccount,
      Path historyDirectory,
      Duration timeout)
      throws ConfigException {
    if (!clusterOptions.hasEntrypoints()) {
      throw new ConfigException(
          "Alpenglow votes require --entrypoint HOST:PORT or --cluster NAME, to find the validators through gossip");
    }
    if (BlsLibrary.fault().isPresent()) {
      throw new ConfigException(
          "cannot sign votes: the BLS library did not load: " + BlsLibrary.fault().get());
    }
    try (RpcClient rpc = clusterOptions.createRpcClient();
        VoteHistory history = VoteHistory.open(historyDirectory, voteAccount);
        ClusterLink link = clusterOptions.createGossipLink(messages).orElseThrow()) {
      if (AlpenglowGenesis.slot(rpc).isEmpty()) {
        throw new ConfigException(
            "the cluster runs Tower consensus: use --like to copy a vote transaction");
      }
      RankMap validatorSet =
          new RankMapRpc(rpc)
              .rankMap(vote.slot())
              .orElseThrow(
                  () ->
                      new ConfigException(
                          rpc.name() + " has no validator set for slot " + vote.slot()));
      // The cluster link can also receive blocks, but only gossip is needed here. Pass a
      // placeholder leader schedule.
      link.start(SlotLeaders.always(Pubkey.ZERO)::leader);
      var sender =
          new AlpenglowVoteSender(identity, voter, history, link.shredVersion(), validatorSet);
      return report(vote, sender.send(vote, () -> link.sockets(SocketKey.ALPENGLOW), timeout));
    } catch (IOException | PortException | IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Prints the outcome and returns the exit code.
  private int report(Vote vote, AlpenglowVoteSender.Outcome outcome) {
    switch (outcome) {
      case AlpenglowVoteSender.Outcome.Refused refused ->
          out.println("not sent: " + refused.reason());
      case AlpenglowVoteSender.Outcome.Sent sent -> {
        out.println(
            "%s: sent to %d of %d validators, with %.0f %% of stake"
                .formatted(
                    vote,
                    sent.reached(),
                    sent.reached() + sent.unreached().size(),
                    sent.stakePercent()));
        sent.unreached()
            .forEach(each -> out.println("  not reached: " + each.identity() + describe(each)));
        if (sent.unreached().stream()
            .anyMatch(each -> each.close().equals(Optional.of(VotorClose.BANNED)))) {
          out.println(
              "  a validator bans an identity for an invalid vote, or one that conflicts with a vote"
                  + " that the identity sent earlier, for example from Agave; do not repeat it");
        }
      }
    }
    out.flush();
    return outcome instanceof AlpenglowVoteSender.Outcome.Sent sent && sent.reached() > 0 ? 0 : 1;
  }

  private static String describe(AlpenglowVoteSender.Unreached validator) {
    String reason =
        validator
            .close()
            .map(close -> "connection closed with " + close)
            .orElse(
                validator.wasSent()
                    ? "sent, but unconfirmed when the connection closed or the timeout expired"
                    : "no QUIC connection before the timeout");
    return validator
        .address()
        .map(address -> " at " + Endpoint.of(address) + ": " + reason)
        .orElse(": not found in gossip");
  }
}
