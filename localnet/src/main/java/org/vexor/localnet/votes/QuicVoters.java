package org.vexor.localnet.votes;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.votor.VotorListener;
import org.vexor.votor.VotorNode;

/// Alpenglow voters that exchange votes over QUIC, each with its own port and thread. Thread-safe.
public final class QuicVoters implements Voters {
  private final ValidatorSet validatorSet;
  private final PortLoops loops;
  private final List<Optional<VotorNode>> voters = new CopyOnWriteArrayList<>();

  /// Opens the ports of each node.
  ///
  /// @param loops closed with this object
  /// @param bind the address for all nodes, with port 0
  /// @param listeners the listener by node, called on that voter's thread
  /// @param beforeBind called with a node's number before its ports are opened
  public QuicVoters(
      ValidatorSet validatorSet,
      PortLoops loops,
      InetSocketAddress bind,
      IntFunction<VotorListener> listeners,
      IntConsumer beforeBind) {
    this.validatorSet = validatorSet;
    this.loops = loops;
    for (int node = 0; node < validatorSet.members().size(); node++) {
      beforeBind.accept(node);
      voters.add(
          Optional.of(
              VotorNode.start(
                  loops,
                  bind,
                  validatorSet.members().get(node).identity(),
                  validatorSet.setup(node),
                  listeners.apply(node))));
    }
  }

  @Override
  public Optional<InetSocketAddress> address(int node) {
    return voters.get(node).map(voter -> voter.server().localAddress());
  }

  @Override
  public synchronized void follow(Links links) {
    for (int node = 0; node < voters.size(); node++) {
      Optional<VotorNode> voter = voters.get(node);
      if (voter.isEmpty()) {
        continue;
      }
      if (links.hears(node, node)) {
        voter.get().peers(peers(node, links));
      } else {
        voters.set(node, Optional.empty());
        voter.get().close();
      }
    }
  }

  private Map<Pubkey, InetSocketAddress> peers(int sender, Links links) {
    Map<Pubkey, InetSocketAddress> peers = new HashMap<>(links.listeners(sender));
    for (int node = 0; node < voters.size(); node++) {
      Pubkey identity = validatorSet.members().get(node).identity().publicKey();
      if (node != sender && links.hears(node, sender)) {
        links.address(node, sender).ifPresent(address -> peers.put(identity, address));
      }
    }
    return peers;
  }

  @Override
  public void complete(int node, BlockRef block, BlockRef parent) {
    voters.get(node).ifPresent(voter -> voter.blockComplete(block, parent));
  }

  @Override
  public boolean isConnected() {
    return voters.stream()
        .flatMap(Optional::stream)
        .allMatch(voter -> voter.dialler().reachable() >= voters.size() - 1);
  }

  @Override
  public void certificate(int node, Certificate certificate) {
    voters.get(node).ifPresent(voter -> voter.certificate(certificate));
  }

  /// Does nothing, since the voters have their own threads.
  @Override
  public int doWork() {
    return 0;
  }

  @Override
  public synchronized void onClose() {
    voters.forEach(voter -> voter.ifPresent(VotorNode::close));
    loops.close();
  }

  @Override
  public String roleName() {
    return "votes";
  }
}
