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

final class QuicElectorsTest {
  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int SHRED_VERSION = 7;
  private static final BlockRef GENESIS = new BlockRef(0, Hash.ZERO);

  @Test
  void nonVotingListenerLearnsFinality() throws Exception {
    List<Electorate.Elector> electors =
        List.of(elector(3_000_000), elector(2_000_000), elector(1_000_000));
    var electorate = new Electorate(electors, SHRED_VERSION, GENESIS, new Pace(250_000_000));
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
                    slot -> Optional.of(electorate.ranks()),
                    VotorSetup.UNKNOWN_ROOT),
                listener)) {
      var voters =
          new QuicElectors(electorate, loops("voters"), ANY, _ -> VotorListener.NONE, _ -> {});
      try {
        voters.follow(links(voters, Map.of(external.publicKey(), node.server().localAddress())));
        byte[] id = new byte[Hash.LENGTH];
        id[0] = 1;
        BlockRef block = new BlockRef(1, Hash.of(id));
        for (int each = 0; each < electors.size(); each++) {
          voters.complete(each, block, GENESIS);
        }
        Finality last = finalizations.poll(2, TimeUnit.MINUTES);
        assertNotNull(last, "the guest heard of no final block");
        assertEquals(block, last.block());
      } finally {
        voters.onClose();
      }
    }
  }

  private static Electorate.Elector elector(long lamports) {
    return new Electorate.Elector(Keypair.generate(), Keypair.generate().publicKey(), lamports);
  }

  private static PortLoops loops(String name) {
    return PortLoops.start(name, 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
  }

  private static Electors.Links links(
      Electors voters, Map<Pubkey, InetSocketAddress> externalNodes) {
    return new Electors.Links() {
      @Override
      public boolean hears(int to, int from) {
        return true;
      }

      @Override
      public Optional<InetSocketAddress> address(int of, int by) {
        return voters.address(of);
      }

      @Override
      public Map<Pubkey, InetSocketAddress> listeners(int by) {
        return externalNodes;
      }
    };
  }
}
