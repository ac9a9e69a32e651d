package org.vexor.node.votor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.message.VotorDatagrams;
import org.vexor.votor.transport.VotorClose;
import org.vexor.votor.transport.VotorDialler;
import org.vexor.votor.voter.Admission;
import org.vexor.votor.voter.VoteHistory;

/// Sends one vote to all who vote, once it is on disk.
public final class VoteCast {
  private static final long PATIENCE_NS = 5_000_000_000L;
  private static final long LOOK_NS = 5_000_000;

  /// A datagram may be lost, and the same vote again does no harm.
  private static final int COPIES = 3;

  private static final long BETWEEN_NS = 150_000_000;

  private final Keypair identity;
  private final BlsSecretKey key;
  private final VoteHistory history;
  private final int shredVersion;
  private final RankMap ranks;

  /// What became of a vote.
  public sealed interface Outcome {
    /// It may not be sent, or nobody would count it; nothing left.
    record Refused(String why) implements Outcome {}

    /// It left.
    ///
    /// @param reached nodes that could be reached, of `peers`
    /// @param closed nodes that ended the connection, by what they said
    record Sent(int reached, int peers, double stakePercent, Map<VotorClose, Integer> closed)
        implements Outcome {}
  }

  /// @param identity of the node whose votes these are: others know it by its key
  /// @param voter the vote account's authorized voter
  /// @param history of the vote account; stays the caller's
  /// @param ranks of the vote's epoch
  public VoteCast(
      Keypair identity, Keypair voter, VoteHistory history, int shredVersion, RankMap ranks) {
    this.identity = identity;
    this.key = BlsSecretKey.derive(voter);
    this.history = history;
    this.shredVersion = shredVersion;
    this.ranks = ranks;
  }

  /// Sends; waits some seconds for peers.
  ///
  /// @param addresses where nodes take votes, as known at each moment
  /// @throws IOException when the history's disk fails; nothing was sent
  public Outcome send(Vote vote, Supplier<Map<Pubkey, InetSocketAddress>> addresses)
      throws IOException {
    OptionalInt rank = ranks.rankOf(identity.publicKey());
    if (rank.isEmpty()) {
      return new Outcome.Refused(identity.publicKey() + " is not in this epoch's validator set");
    }
    if (!ranks.validators().get(rank.getAsInt()).key().equals(key.publicKey())) {
      return new Outcome.Refused(
          "the BLS key registered for "
              + identity.publicKey()
              + " differs from the one derived from the authorized voter; check --authorized-voter");
    }
    PortLoops loops =
        PortLoops.start("votor-quic", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
    try (VotorDialler dialler =
        VotorDialler.bind(loops, any(peers(addresses.get())), identity, _ -> {})) {
      boolean _ =
          awaited(
              () -> {
                Map<Pubkey, InetSocketAddress> peers = peers(addresses.get());
                dialler.peers(peers);
                return dialler.reachable() >= ranks.validators().size() - 1;
              });
      return cast(vote, dialler, peers(addresses.get()));
    } finally {
      loops.close();
    }
  }

  /// Loopback to a cluster on this machine.
  private static InetSocketAddress any(Map<Pubkey, InetSocketAddress> peers) {
    boolean isLocal =
        !peers.isEmpty()
            && peers.values().stream().allMatch(each -> each.getAddress().isLoopbackAddress());
    return isLocal
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)
        : new InetSocketAddress("0.0.0.0", 0);
  }

  private Outcome cast(Vote vote, VotorDialler dialler, Map<Pubkey, InetSocketAddress> peers)
      throws IOException {
    int reached = dialler.reachable();
    if (reached == 0) {
      return new Outcome.Refused(
          "none of the " + peers.size() + " validators is reachable; the vote was not recorded");
    }
    Admission admission = history.admit(vote);
    if (admission != Admission.ADMITTED && admission != Admission.REPEATED) {
      return new Outcome.Refused(
          "double-vote protection (" + admission + "): the vote conflicts with an earlier one");
    }
    byte[] datagram =
        VotorDatagrams.write(vote, key.sign(vote.payload(shredVersion)), shredVersion);
    for (int i = 0; i < COPIES; i++) {
      dialler.broadcast(datagram);
      LockSupport.parkNanos(BETWEEN_NS);
    }
    Map<VotorClose, Integer> closed = new TreeMap<>();
    peers
        .keySet()
        .forEach(
            peer -> dialler.lastClose(peer).ifPresent(why -> closed.merge(why, 1, Integer::sum)));
    long stake =
        peers.keySet().stream()
            .mapToLong(peer -> ranks.validators().get(ranks.rankOf(peer).orElseThrow()).stake())
            .sum();
    return new Outcome.Sent(reached, peers.size(), 100.0 * stake / ranks.totalStake(), closed);
  }

  private Map<Pubkey, InetSocketAddress> peers(Map<Pubkey, InetSocketAddress> known) {
    Map<Pubkey, InetSocketAddress> peers = new HashMap<>(known);
    peers
        .keySet()
        .removeIf(node -> node.equals(identity.publicKey()) || ranks.rankOf(node).isEmpty());
    return peers;
  }

  private static boolean awaited(BooleanSupplier condition) {
    long startNs = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - startNs > PATIENCE_NS) {
        return false;
      }
      LockSupport.parkNanos(LOOK_NS);
    }
    return true;
  }
}
