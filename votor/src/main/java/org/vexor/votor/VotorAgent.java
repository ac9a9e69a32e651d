package org.vexor.votor;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.Vote;
import org.vexor.votor.message.CertificateMessage;
import org.vexor.votor.message.VoteMessage;
import org.vexor.votor.message.VotorDatagrams;
import org.vexor.votor.message.VotorParseResult;
import org.vexor.votor.pool.PoolEvent;
import org.vexor.votor.pool.PoolVerdict;
import org.vexor.votor.pool.VotePool;
import org.vexor.votor.voter.Voter;

/// The state machine of Votor, Alpenglow's voting protocol. It has no network or clock: the caller
/// supplies datagrams and the time. Not thread-safe.
@API(status = API.Status.STABLE)
public final class VotorAgent {
  private final VotorSetup setup;
  private final Consumer<byte[]> broadcast;
  private final VotorListener listener;
  private final VotePool pool;
  private final Optional<Voter> voter;
  private final Standstill standstill;
  private final Set<Pubkey> forgers = new HashSet<>();
  private boolean votingStopReported;

  /// Creates an agent. A voting agent immediately resends the votes in its history.
  ///
  /// @param broadcast sends a datagram to all peers; must not modify the array
  /// @param nowNs the current time on a monotonic clock
  public VotorAgent(
      VotorSetup setup, Consumer<byte[]> broadcast, VotorListener listener, long nowNs) {
    this.setup = setup;
    this.broadcast = broadcast;
    this.listener = listener;
    this.pool = new VotePool(setup.shredVersion(), setup.ranks(), setup.identity(), setup.root());
    this.voter =
        setup
            .voter()
            .map(voting -> new Voter(voting.history(), pool, setup.slotTimeNs(), this::cast));
    this.standstill = new Standstill(nowNs);
    // Votes from before a restart still count, and peers may have missed them.
    setup.voter().ifPresent(voting -> voting.history().votes().forEach(this::send));
    processEvents(nowNs);
  }

  /// Handles a received datagram.
  ///
  /// @param sender the peer's authenticated identity
  /// @return true if the sender should be banned, because no honest node sends such a message
  public boolean received(Pubkey sender, byte[] datagram, long nowNs) {
    return switch (VotorDatagrams.read(datagram)) {
      case VotorParseResult.Refused refused -> {
        listener.refused(sender, refused.reason());
        yield true;
      }
      case VoteMessage vote -> {
        PoolVerdict verdict = pool.add(sender, vote);
        if (verdict == PoolVerdict.TAKEN || verdict == PoolVerdict.TOO_OLD) {
          listener.voteReceived(sender, vote.vote());
        }
        yield onVerdict(sender, verdict, nowNs);
      }
      case CertificateMessage certificate -> onVerdict(sender, pool.add(certificate), nowNs);
    };
  }

  /// Acts on the result of adding a message to the pool, and returns whether to ban its sender.
  private boolean onVerdict(Pubkey sender, PoolVerdict verdict, long nowNs) {
    switch (verdict) {
      case TAKEN -> processEvents(nowNs);
      case KNOWN, TOO_OLD -> {}
      default -> listener.refused(sender, verdict);
    }
    return verdict.isOffence();
  }

  /// Verifies and adds a certificate that did not arrive as a datagram, such as one from a block
  /// footer.
  public PoolVerdict certificate(Certificate certificate, long nowNs) {
    PoolVerdict verdict = pool.add(certificate);
    processEvents(nowNs);
    return verdict;
  }

  /// Notifies the agent that a block is complete and valid, so that it may vote for it.
  public void blockComplete(BlockRef block, BlockRef parent, long nowNs) {
    voter.ifPresent(each -> each.blockComplete(block, parent));
    processEvents(nowNs);
  }

  /// Runs timeouts and retransmissions. Call it every few milliseconds.
  ///
  /// @return the number of datagrams retransmitted and events processed
  public int doWork(long nowNs) {
    List<byte[]> retransmits = standstill.nextBatch(nowNs, this::retransmittable);
    retransmits.forEach(broadcast);
    voter.ifPresent(
        each -> {
          each.standsStill(standstill.isActive(nowNs));
          each.tick(nowNs);
        });
    return retransmits.size() + processEvents(nowNs);
  }

  /// Returns the datagrams that peers may have missed: the certificates and this node's votes from
  /// the last finalized slot on.
  List<byte[]> retransmittable() {
    List<byte[]> messages = new ArrayList<>();
    pool.certificates()
        .forEach(each -> messages.add(VotorDatagrams.write(each, setup.shredVersion())));
    setup
        .voter()
        .ifPresent(
            voting ->
                voting
                    .history()
                    .votes()
                    .forEach(vote -> messages.add(signAndEncode(voting, vote))));
    return messages;
  }

  private byte[] signAndEncode(VotorSetup.VotingRights voting, Vote vote) {
    return VotorDatagrams.write(
        vote, voting.key().sign(vote.payload(setup.shredVersion())), setup.shredVersion());
  }

  private void cast(Vote vote) {
    listener.voted(vote);
    send(vote);
  }

  /// Signs and broadcasts one of this node's votes, and adds it to the pool.
  private void send(Vote vote) {
    byte[] datagram = signAndEncode(setup.voter().orElseThrow(), vote);
    broadcast.accept(datagram);
    if (VotorDatagrams.read(datagram) instanceof VoteMessage ownVote) {
      PoolVerdict _ = pool.add(setup.identity(), ownVote);
    }
  }

  /// Processes pool events until none are left. Processing an event can cast a vote, which can in
  /// turn produce more events.
  ///
  /// @return the number of events processed
  private int processEvents(long nowNs) {
    int count = 0;
    for (List<PoolEvent> events = pool.drain(); !events.isEmpty(); events = pool.drain()) {
      for (PoolEvent event : events) {
        publish(event, nowNs);
        voter.ifPresent(each -> each.happened(event, nowNs));
        count++;
      }
    }
    if (!votingStopReported && voter.flatMap(Voter::failure).isPresent()) {
      votingStopReported = true;
      listener.votingStopped(voter.flatMap(Voter::failure).orElseThrow().toString());
    }
    return count;
  }

  private void publish(PoolEvent event, long nowNs) {
    switch (event) {
      case PoolEvent.Certified certified -> {
        listener.certified(certified.certificate());
        broadcast.accept(VotorDatagrams.write(certified.certificate(), setup.shredVersion()));
      }
      case PoolEvent.Finalized finalized -> {
        standstill.onFinalized(nowNs);
        listener.finalized(finalized.finality());
      }
      case PoolEvent.ParentReady ready -> listener.parentReady(ready.slot(), ready.parent());
      case PoolEvent.Forged forged -> {
        forgers.add(forged.sender());
        listener.refused(forged.sender(), PoolVerdict.FORGED);
      }
      case PoolEvent.SafeToNotarize _, PoolEvent.SafeToSkip _ -> {}
    }
  }

  /// Returns and clears the senders whose vote signatures were invalid. Signatures are verified
  /// lazily, so these may be found well after [#received] returned.
  public Set<Pubkey> forgers() {
    Set<Pubkey> found = Set.copyOf(forgers);
    forgers.clear();
    return found;
  }

  /// Returns the last finalized block.
  public BlockRef root() {
    return pool.root();
  }
}
