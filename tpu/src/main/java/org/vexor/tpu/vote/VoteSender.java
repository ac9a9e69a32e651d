package org.vexor.tpu.vote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.vote.VoteInstruction;
import org.vexor.solana.vote.VoteTransactions;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.PlannedLeader;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.vote.VoteDelivery.Way;

/// Signs Tower BFT votes and sends them over the configured transports. Not thread-safe.
public final class VoteSender {
  private final Voter voter;
  private final VoteGate guard;
  private final LongFunction<LeaderPlan> leaders;
  private final VoteTransports transports;

  /// The keys and the account of a voter.
  ///
  /// @param payer pays the fee; normally the validator identity
  /// @param authorizedVoter signs for the vote account; may be the payer
  public record Voter(
      TransactionSigner payer, TransactionSigner authorizedVoter, Pubkey voteAccount) {}

  /// Creates a sender.
  ///
  /// @param guard the double-vote protection of the vote account; the caller closes it
  /// @param leaders returns the leaders to send to, given the `nowNs` that is passed to [#send]
  /// @param transports the transports; a leader receives the vote over each transport for which it
  ///   has an address
  public VoteSender(
      Voter voter, VoteGate guard, LongFunction<LeaderPlan> leaders, VoteTransports transports) {
    this.voter = voter;
    this.guard = guard;
    this.leaders = leaders;
    this.transports = transports;
  }

  /// Signs a vote, and sends it once the [VoteGate] has recorded it.
  ///
  /// @throws IOException if it cannot be recorded; nothing was sent
  public VoteOutcome send(VoteInstruction.Vote vote, Hash recentBlockhash, long nowNs)
      throws IOException {
    LeaderPlan plan = leaders.apply(nowNs);
    if (transports.gossip().isEmpty() && plan.targets().stream().noneMatch(transports::canReach)) {
      return new VoteOutcome.NobodyKnown(plan.problems());
    }
    Transaction transaction = sign(vote, recentBlockhash);
    byte[] bytes = transaction.toByteArray();
    GuardVerdict verdict = guard.admit(vote.tower());
    if (verdict != GuardVerdict.ADMITTED) {
      return new VoteOutcome.Refused(verdict, guard.last());
    }
    Signature signature = transaction.signatures().getFirst();
    List<VoteDelivery> deliveries = new ArrayList<>();
    transports
        .datagrams()
        .ifPresent(
            udp ->
                plan.targets().forEach(leader -> deliverOverUdp(udp, bytes, leader, deliveries)));
    transports
        .streams()
        .ifPresent(quic -> deliverOverQuic(quic, bytes, plan.targets(), deliveries));
    long slot = vote.tower().lockouts().getLast().slot();
    boolean gossiped =
        transports.gossip().filter(gossip -> gossip.publish(bytes, slot)).isPresent();
    return new VoteOutcome.Sent(signature, slot, deliveries, gossiped);
  }

  private Transaction sign(VoteInstruction.Vote vote, Hash recentBlockhash) {
    Message message =
        VoteTransactions.message(
            voter.payer().pubkey(),
            voter.voteAccount(),
            voter.authorizedVoter().pubkey(),
            vote,
            recentBlockhash);
    return Transaction.sign(message, List.of(voter.payer(), voter.authorizedVoter()));
  }

  private static void deliverOverUdp(
      VoteDatagrams udp, byte[] bytes, PlannedLeader leader, List<VoteDelivery> deliveries) {
    leader
        .contact()
        .vote()
        .ifPresent(
            address ->
                deliveries.add(
                    new VoteDelivery(
                        leader.contact().identity(),
                        leader.slot(),
                        Way.UDP,
                        address,
                        udp.send(bytes, address))));
  }

  private static void deliverOverQuic(
      VoteStreams streams,
      byte[] bytes,
      List<PlannedLeader> leaders,
      List<VoteDelivery> deliveries) {
    List<PlannedLeader> reachable =
        leaders.stream().filter(leader -> leader.contact().voteQuic().isPresent()).toList();
    if (reachable.isEmpty()) {
      return;
    }
    List<TpuTarget> targets =
        reachable.stream()
            .map(
                leader ->
                    new TpuTarget(
                        leader.contact().identity(), leader.contact().voteQuic().orElseThrow()))
            .toList();
    boolean isAccepted = streams.send(bytes, targets);
    for (int i = 0; i < targets.size(); i++) {
      TpuTarget target = targets.get(i);
      deliveries.add(
          new VoteDelivery(
              target.identity(), reachable.get(i).slot(), Way.QUIC, target.address(), isAccepted));
    }
  }
}
