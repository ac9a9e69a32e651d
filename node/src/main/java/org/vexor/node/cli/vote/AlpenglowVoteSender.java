package org.vexor.node.cli.vote;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.message.VotorDatagrams;
import org.vexor.votor.transport.VotorClose;
import org.vexor.votor.transport.VotorDialler;
import org.vexor.votor.voter.Admission;
import org.vexor.votor.voter.VoteHistory;

/// Sends one Alpenglow vote to the validator set, after recording it in the vote history, which
/// prevents double votes. The vote is sent to each validator as soon as that validator is found in
/// gossip and connected.
///
/// Votor is Alpenglow's voting protocol, and a [VotorDialler] maintains the outbound QUIC
/// connections for it. A validator counts as "reached" if it keeps its connection open for
/// [#REJECTION_WAIT_NS] after the last copy of the vote. The dialler's term "reachable" only means
/// that a validator is connected.
public final class AlpenglowVoteSender {
  /// The interval between copies of the vote. While the copies are being sent, gossip and the
  /// connections are checked at the same interval.
  private static final long SEND_INTERVAL_NS = 150_000_000;

  /// How many times the vote is sent to each validator. A datagram may be lost, and a repeated vote
  /// is harmless.
  private static final int COPIES_PER_VALIDATOR = 3;

  /// How long the connection must stay open after the last copy for a validator to count as
  /// reached. A validator that rejects a vote is expected to disconnect within this time.
  private static final long REJECTION_WAIT_NS = 1_000_000_000L;

  private final Keypair identity;
  private final BlsSecretKey blsKey;
  private final VoteHistory history;
  private final int shredVersion;
  private final RankMap validatorSet;

  /// The result of sending.
  public sealed interface Outcome {
    /// Nothing was sent.
    ///
    /// @param reason the reason, for display
    record Refused(String reason) implements Outcome {}

    /// The vote is in the vote history, and sending was attempted.
    ///
    /// @param reached the number of validators that kept their connection open after the vote was
    ///   sent
    /// @param stakePercent the reached validators' percentage of the total stake
    /// @param unreached all other validators of the epoch except the sender, by descending stake
    record Sent(int reached, double stakePercent, List<Unreached> unreached) implements Outcome {}
  }

  /// A validator that is not known to have the vote.
  ///
  /// @param address empty if the validator was not found in gossip
  /// @param close the reason for which the validator last closed a connection
  /// @param wasSent whether at least one copy of the vote was sent
  public record Unreached(
      Pubkey identity,
      Optional<InetSocketAddress> address,
      Optional<VotorClose> close,
      boolean wasSent) {}

  /// The number of copies of the vote sent on a peer's current connection, and when the last was
  /// sent.
  private record Progress(int copies, long lastSentNs) {}

  /// Creates a sender.
  ///
  /// @param identity the sending validator's identity
  /// @param voter the vote account's authorized voter, from which the BLS signing key is derived
  /// @param history the vote account's history, which the caller must close
  /// @param validatorSet the validator set of the vote's epoch; a validator's rank is its index in
  ///   this set
  public AlpenglowVoteSender(
      Keypair identity,
      Keypair voter,
      VoteHistory history,
      int shredVersion,
      RankMap validatorSet) {
    this.identity = identity;
    this.blsKey = BlsSecretKey.derive(voter);
    this.history = history;
    this.shredVersion = shredVersion;
    this.validatorSet = validatorSet;
  }

  /// Sends the vote, unless it is refused. After sending has begun, returns when every other
  /// validator has been reached or has banned the sender, or else shortly after the timeout. No
  /// share of the stake is enough, because every validator counts votes for itself.
  ///
  /// @param addresses supplies the validators' Alpenglow addresses that are currently known from
  ///   gossip
  /// @throws IOException if the history cannot be written; in that case nothing was sent
  public Outcome send(
      Vote vote, Supplier<Map<Pubkey, InetSocketAddress>> addresses, Duration timeout)
      throws IOException {
    OptionalInt rank = validatorSet.rankOf(identity.publicKey());
    if (rank.isEmpty()) {
      return new Outcome.Refused(identity.publicKey() + " is not in this epoch's validator set");
    }
    if (!validatorSet.validators().get(rank.getAsInt()).key().equals(blsKey.publicKey())) {
      return new Outcome.Refused(
          "the BLS key registered for "
              + identity.publicKey()
              + " differs from the one derived from the authorized voter; check --authorized-voter");
    }
    PortLoops loops =
        PortLoops.start("votor-quic", 1, () -> PacketEngines.local(EngineOptions.ETHERNET));
    try (VotorDialler dialler =
        VotorDialler.bind(
            loops, bindAddress(filterOtherValidators(addresses.get())), identity, _ -> {})) {
      return send(vote, dialler, () -> filterOtherValidators(addresses.get()), timeout);
    } finally {
      loops.close();
    }
  }

  private Outcome send(
      Vote vote,
      VotorDialler dialler,
      Supplier<Map<Pubkey, InetSocketAddress>> addresses,
      Duration timeout)
      throws IOException {
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    Map<Pubkey, InetSocketAddress> peers = addresses.get();
    // Wait for the first connection, so that a vote that cannot be sent is not recorded. Stop early
    // if every validator has banned the sender, which a validator signals by closing the connection
    // right after the handshake.
    while (dialler.reachable() == 0
        && banned(dialler, peers.keySet()).size() < otherValidatorCount()) {
      if (System.nanoTime() - deadlineNs > 0) {
        break;
      }
      dialler.peers(peers);
      LockSupport.parkNanos(SEND_INTERVAL_NS / 10);
      peers = addresses.get();
    }
    if (dialler.reachable() == 0) {
      return new Outcome.Refused(
          unreachableMessage(dialler, peers.keySet(), timeout) + "; the vote was not recorded");
    }
    Admission admission = history.admit(vote);
    if (admission != Admission.ADMITTED && admission != Admission.REPEATED) {
      return new Outcome.Refused(
          "double-vote protection ("
              + admission
              + "): the vote conflicts with an earlier one, or its slot is already finalized");
    }
    byte[] datagram =
        VotorDatagrams.write(vote, blsKey.sign(vote.payload(shredVersion)), shredVersion);
    return deliver(datagram, dialler, addresses, deadlineNs);
  }

  private Outcome deliver(
      byte[] datagram,
      VotorDialler dialler,
      Supplier<Map<Pubkey, InetSocketAddress>> addresses,
      long deadlineNs) {
    // A validator keeps its last address if its gossip entry expires.
    Map<Pubkey, InetSocketAddress> peers = new HashMap<>();
    Map<Pubkey, Progress> progressByPeer = new HashMap<>();
    Set<Pubkey> sent = new HashSet<>();
    Set<Pubkey> reached = new HashSet<>();
    Set<Pubkey> banned = new HashSet<>();
    // Extend the deadline, so that a validator that connected at the last moment still gets all
    // copies and has time to reject the vote.
    long endNs = deadlineNs + (COPIES_PER_VALIDATOR + 1) * SEND_INTERVAL_NS + REJECTION_WAIT_NS;
    while (true) {
      long nowNs = System.nanoTime();
      peers.putAll(addresses.get());
      // A ban is final, even if it comes late: sending the vote again would renew it.
      banned.addAll(banned(dialler, peers.keySet()));
      reached.removeAll(banned);
      Map<Pubkey, InetSocketAddress> recipients = new HashMap<>(peers);
      recipients.keySet().removeAll(banned);
      dialler.peers(recipients);
      for (Pubkey peer : recipients.keySet()) {
        Progress progress = progressByPeer.getOrDefault(peer, new Progress(0, nowNs));
        if (reached.contains(peer) || !dialler.isReachable(peer)) {
          progressByPeer.remove(peer);
        } else if (progress.copies() < COPIES_PER_VALIDATOR) {
          dialler.send(peer, datagram);
          sent.add(peer);
          progressByPeer.put(peer, new Progress(progress.copies() + 1, nowNs));
        } else if (nowNs - progress.lastSentNs() >= REJECTION_WAIT_NS) {
          reached.add(peer);
        }
      }
      if (nowNs - endNs >= 0 || reached.size() + banned.size() >= otherValidatorCount()) {
        break;
      }
      LockSupport.parkNanos(SEND_INTERVAL_NS);
    }
    return new Outcome.Sent(
        reached.size(),
        stakePercent(reached),
        validatorSet.validators().stream()
            .map(RankedValidator::identity)
            .filter(peer -> !peer.equals(identity.publicKey()) && !reached.contains(peer))
            .map(
                peer ->
                    new Unreached(
                        peer,
                        Optional.ofNullable(peers.get(peer)),
                        banned.contains(peer)
                            ? Optional.of(VotorClose.BANNED)
                            : dialler.lastClose(peer),
                        sent.contains(peer)))
            .toList());
  }

  private static List<Pubkey> banned(VotorDialler dialler, Set<Pubkey> peers) {
    return peers.stream()
        .filter(peer -> dialler.lastClose(peer).equals(Optional.of(VotorClose.BANNED)))
        .toList();
  }

  private int otherValidatorCount() {
    return validatorSet.validators().size() - 1;
  }

  private String unreachableMessage(VotorDialler dialler, Set<Pubkey> peers, Duration timeout) {
    if (peers.isEmpty()) {
      return "gossip found none of the %d other validators within %d s; check --entrypoint, or raise --timeout"
          .formatted(otherValidatorCount(), timeout.toSeconds());
    }
    List<VotorClose> reasons =
        peers.stream()
            .flatMap(peer -> dialler.lastClose(peer).stream())
            .distinct()
            .sorted()
            .toList();
    return "gossip found %d of the %d other validators, but none accepted a QUIC connection: %s"
        .formatted(
            peers.size(),
            otherValidatorCount(),
            reasons.isEmpty()
                ? "no response within " + timeout.toSeconds() + " s; check that outbound UDP passes"
                : "closed with " + reasons);
  }

  private double stakePercent(Set<Pubkey> validators) {
    long stake =
        validators.stream()
            .mapToLong(
                each ->
                    validatorSet.validators().get(validatorSet.rankOf(each).orElseThrow()).stake())
            .sum();
    return 100.0 * stake / validatorSet.totalStake();
  }

  /// Returns the loopback address if there are peers and all are on loopback, and otherwise the
  /// IPv4 wildcard address.
  private static InetSocketAddress bindAddress(Map<Pubkey, InetSocketAddress> peers) {
    boolean isAllLoopback =
        !peers.isEmpty()
            && peers.values().stream().allMatch(each -> each.getAddress().isLoopbackAddress());
    return isAllLoopback
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)
        : new InetSocketAddress("0.0.0.0", 0);
  }

  /// Returns the addresses of the nodes that are in the validator set, except the sender's own.
  private Map<Pubkey, InetSocketAddress> filterOtherValidators(
      Map<Pubkey, InetSocketAddress> gossipAddresses) {
    Map<Pubkey, InetSocketAddress> peers = new HashMap<>(gossipAddresses);
    peers
        .keySet()
        .removeIf(node -> node.equals(identity.publicKey()) || validatorSet.rankOf(node).isEmpty());
    return peers;
  }
}
