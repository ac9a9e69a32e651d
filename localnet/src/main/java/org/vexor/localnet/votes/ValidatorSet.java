package org.vexor.localnet.votes;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.VotorSetup;
import org.vexor.votor.voter.VoteHistory;

/// The Alpenglow validator set of a localnet, with its keys and genesis block. Immutable.
public final class ValidatorSet {
  /// The first window gets a long timeout, while the nodes connect to each other.
  private static final long FIRST_WINDOW_END = 4;

  private static final long FIRST_SLOT_NS = 60_000_000_000L;

  private final List<Member> members;
  private final List<BlsSecretKey> keys;
  private final RankMap ranks;
  private final int shredVersion;
  private final BlockRef genesis;
  private final AdaptiveTimeout adaptiveTimeout;

  /// A voting validator.
  ///
  /// @param identity its identity keypair, which is also the authorized voter
  /// @param lamports its stake
  public record Member(Keypair identity, Pubkey voteAccount, long lamports) {}

  /// @param members the validators by node index
  /// @param genesis the initial root
  /// @param adaptiveTimeout provides the slot timeout
  public ValidatorSet(
      List<Member> members, int shredVersion, BlockRef genesis, AdaptiveTimeout adaptiveTimeout) {
    this.members = List.copyOf(members);
    this.shredVersion = shredVersion;
    this.genesis = genesis;
    this.adaptiveTimeout = adaptiveTimeout;
    keys = members.stream().map(member -> BlsSecretKey.derive(member.identity())).toList();
    ranks =
        RankMap.rank(
            0,
            IntStream.range(0, members.size())
                .mapToObj(
                    node ->
                        new RankedValidator(
                            members.get(node).voteAccount(),
                            members.get(node).identity().publicKey(),
                            keys.get(node).publicKey(),
                            members.get(node).lamports()))
                .toList());
  }

  /// Returns the validators by node index.
  public List<Member> members() {
    return members;
  }

  /// Returns the validators' ranks, which index certificate bitmaps.
  public RankMap ranks() {
    return ranks;
  }

  /// Returns a node's Votor configuration. The vote history is in memory, since the cluster ends
  /// with the process.
  VotorSetup setup(int node) {
    return VotorSetup.listener(
            members.get(node).identity().publicKey(),
            shredVersion,
            slot -> Optional.of(ranks),
            genesis)
        .withVoter(keys.get(node), VoteHistory.inMemory())
        .withSlotTime(slot -> slot < FIRST_WINDOW_END ? FIRST_SLOT_NS : adaptiveTimeout.slotNs());
  }
}
