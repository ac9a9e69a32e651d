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
public final class Electorate {
  /// The first window gets a long timeout, while the nodes connect to each other.
  private static final long FIRST_WINDOW_END = 4;

  private static final long FIRST_SLOT_NS = 60_000_000_000L;

  private final List<Elector> electors;
  private final List<BlsSecretKey> keys;
  private final RankMap ranks;
  private final int shredVersion;
  private final BlockRef genesis;
  private final Pace pace;

  /// A voting validator.
  ///
  /// @param identity its identity keypair, which is also the authorized voter
  /// @param lamports its stake
  public record Elector(Keypair identity, Pubkey voteAccount, long lamports) {}

  /// @param electors the validators by node index
  /// @param genesis the initial root
  /// @param pace provides the slot timeout
  public Electorate(List<Elector> electors, int shredVersion, BlockRef genesis, Pace pace) {
    this.electors = List.copyOf(electors);
    this.shredVersion = shredVersion;
    this.genesis = genesis;
    this.pace = pace;
    keys = electors.stream().map(elector -> BlsSecretKey.derive(elector.identity())).toList();
    ranks =
        RankMap.rank(
            0,
            IntStream.range(0, electors.size())
                .mapToObj(
                    node ->
                        new RankedValidator(
                            electors.get(node).voteAccount(),
                            electors.get(node).identity().publicKey(),
                            keys.get(node).publicKey(),
                            electors.get(node).lamports()))
                .toList());
  }

  /// Returns the validators by node index.
  public List<Elector> electors() {
    return electors;
  }

  /// Returns the validators' ranks, which index certificate bitmaps.
  public RankMap ranks() {
    return ranks;
  }

  /// Returns a node's Votor configuration. The vote history is in memory, since the cluster ends
  /// with the process.
  VotorSetup setup(int node) {
    return VotorSetup.listener(
            electors.get(node).identity().publicKey(),
            shredVersion,
            slot -> Optional.of(ranks),
            genesis)
        .withVoter(keys.get(node), VoteHistory.inMemory())
        .withSlotTime(slot -> slot < FIRST_WINDOW_END ? FIRST_SLOT_NS : pace.slotNs());
  }
}
