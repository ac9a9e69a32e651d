package org.vexor.examples;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.VotorListener;
import org.vexor.votor.VotorNode;
import org.vexor.votor.VotorSetup;
import org.vexor.votor.voter.VoteHistory;

/// Runs two Alpenglow validators that exchange votes over QUIC and finalize one block. Each has
/// half of the stake, so neither can finalize it alone.
///
/// The keys are temporary, so the vote histories are in memory. A validator that can restart must
/// use `VoteHistory.open`, or it may equivocate.
public final class VotorCluster {
  private static final int SHRED_VERSION = 1;
  private static final long STAKE_LAMPORTS = 1_000_000_000;
  private static final BlockRef GENESIS = new BlockRef(0, Hash.ZERO);

  /// Long enough that no validator votes to skip the slot while the JVM warms up.
  private static final Duration SLOT_TIME = Duration.ofSeconds(30);

  public static void main(String[] arguments) throws Exception {
    if (arguments.length != 2) {
      System.err.println("usage: VotorCluster ADDRESS:PORT ADDRESS:PORT");
      System.exit(2);
    }
    var first = new Validator(arguments[0]);
    var second = new Validator(arguments[1]);
    RankMap ranks = RankMap.rank(/* epoch= */ 0, List.of(first.ranked(), second.ranked()));
    try (var loops = PortLoops.start("quic", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        var firstHistory = VoteHistory.inMemory();
        var secondHistory = VoteHistory.inMemory();
        var firstNode = first.start(loops, ranks, firstHistory);
        var secondNode = second.start(loops, ranks, secondHistory)) {
      firstNode.peers(Map.of(second.identity.publicKey(), secondNode.localAddress()));
      secondNode.peers(Map.of(first.identity.publicKey(), firstNode.localAddress()));

      // A real validator reports a block after replaying it, and takes the ID from its shreds.
      byte[] content = "block 1".getBytes(StandardCharsets.UTF_8);
      var block = new BlockRef(1, Hash.of(MessageDigest.getInstance("SHA-256").digest(content)));
      firstNode.blockComplete(block, GENESIS);
      secondNode.blockComplete(block, GENESIS);

      printResult(first, firstNode);
      printResult(second, secondNode);
    }
  }

  private static void printResult(Validator validator, VotorNode node) throws Exception {
    Finality finality = validator.result.get(SLOT_TIME.toSeconds(), TimeUnit.SECONDS);
    IO.println(Endpoint.of(node.localAddress()) + " finalized slot " + finality.block().slot());
  }

  /// A validator's keys, address and listener. The node's thread calls the listener's methods, so
  /// they must not block.
  private static final class Validator implements VotorListener {
    private final Keypair identity = Keypair.generate();
    private final BlsSecretKey voteKey = BlsSecretKey.derive(identity);
    private final Pubkey voteAccount = Keypair.generate().publicKey();
    private final CompletableFuture<Finality> result = new CompletableFuture<>();
    private final InetSocketAddress address;

    Validator(String address) {
      this.address = Endpoint.parse(address).toSocketAddress();
    }

    RankedValidator ranked() {
      return new RankedValidator(
          voteAccount, identity.publicKey(), voteKey.publicKey(), STAKE_LAMPORTS);
    }

    VotorNode start(PortLoops loops, RankMap ranks, VoteHistory history) {
      VotorSetup setup =
          VotorSetup.listener(identity.publicKey(), SHRED_VERSION, _ -> Optional.of(ranks), GENESIS)
              .withSlotTime(_ -> SLOT_TIME.toNanos())
              .withVoter(voteKey, history);
      return VotorNode.start(loops, address, identity, setup, this);
    }

    @Override
    public void finalized(Finality finality) {
      result.complete(finality);
    }

    @Override
    public void votingStopped(String reason) {
      result.completeExceptionally(new IllegalStateException("voting stopped: " + reason));
    }
  }
}
