package org.vexor.localnet.votes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.VotorListener;
import org.vexor.votor.VotorNode;
import org.vexor.votor.VotorSetup;

final class QuicVotersTest {
  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int SHRED_VERSION = 7;
  private static final BlockRef GENESIS = new BlockRef(0, Hash.ZERO);

  @Test
  void nonVotingListenerLearnsFinality() throws Exception {
    List<ValidatorSet.Member> voters =
        List.of(member(3_000_000), member(2_000_000), member(1_000_000));
    var validatorSet =
        new ValidatorSet(voters, SHRED_VERSION, GENESIS, new AdaptiveTimeout(250_000_000));
    Keypair external = Keypair.generate();
    BlockingQueue<Finality> finalizations = new LinkedBlockingQueue<>();
    VotorListener listener =
        new VotorListener() {
          @Override
          public void finalized(Finality finality) {
            finalizations.add(finality);
          }
        };
    try (PortLoops externalLoops = loops("guest");
        VotorNode node =
            VotorNode.start(
                externalLoops,
                ANY,
                external,
                VotorSetup.listener(
                    external.publicKey(),
                    SHRED_VERSION,
                    slot -> Optional.of(validatorSet.ranks()),
                    VotorSetup.UNKNOWN_ROOT),
                listener)) {
      var votingNodes =
          new QuicVoters(validatorSet, loops("voters"), ANY, _ -> VotorListener.NONE, _ -> {});
      try {
        votingNodes.follow(
            links(votingNodes, Map.of(external.publicKey(), node.server().localAddress())));
        byte[] id = new byte[Hash.LENGTH];
        id[0] = 1;
        BlockRef block = new BlockRef(1, Hash.of(id));
        for (int each = 0; each < voters.size(); each++) {
          votingNodes.complete(each, block, GENESIS);
        }
        Finality last = finalizations.poll(2, TimeUnit.MINUTES);
        assertNotNull(last, "the guest heard of no final block");
        assertEquals(block, last.block());
      } finally {
        votingNodes.onClose();
      }
    }
  }

  private static ValidatorSet.Member member(long lamports) {
    return new ValidatorSet.Member(Keypair.generate(), Keypair.generate().publicKey(), lamports);
  }

  private static PortLoops loops(String name) {
    return PortLoops.start(name, 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
  }

  private static Voters.Links links(
      Voters votingNodes, Map<Pubkey, InetSocketAddress> externalNodes) {
    return new Voters.Links() {
      @Override
      public boolean hears(int to, int from) {
        return true;
      }

      @Override
      public Optional<InetSocketAddress> address(int of, int by) {
        return votingNodes.address(of);
      }

      @Override
      public Map<Pubkey, InetSocketAddress> listeners(int by) {
        return externalNodes;
      }
    };
  }
}
