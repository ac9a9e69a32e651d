package org.vexor.votor;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apiguardian.api.API;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.transport.VotorDialler;
import org.vexor.votor.transport.VotorServer;

/// A Votor node: a [VotorAgent] on its own thread, connected to its peers over QUIC. Thread-safe;
/// after startup, only [#close] blocks.
///
/// For an example, see `VotorCluster` in the `examples` module.
@API(status = API.Status.STABLE)
public final class VotorNode implements AutoCloseable {
  /// The maximum number of past messages sent to a newly connected peer. It is below the peer's
  /// rate limit of 50 datagrams per second.
  private static final int MAX_CATCH_UP_MESSAGES = 40;

  private final LongFunction<Optional<RankMap>> ranks;
  private final VotorDialler dialler;
  private final AgentThread agent;
  private final VotorServer server;

  /// The slot after the last finalized one. Its validator set determines which peers may connect.
  private volatile long nextSlot;

  private VotorNode(
      PortLoops loops,
      InetSocketAddress bind,
      Keypair identity,
      VotorSetup setup,
      VotorListener listener) {
    ranks = setup.ranks();
    nextSlot = setup.root().slot() + 1;
    dialler =
        VotorDialler.bind(
            loops, new InetSocketAddress(bind.getAddress(), 0), identity, this::sendCatchUp);
    agent = AgentThread.unstarted(setup, dialler::broadcast, listener);
    try {
      server = VotorServer.start(loops, bind, identity, this::isStaked, this::onDatagram);
    } catch (RuntimeException e) {
      dialler.close();
      throw e;
    }
    // Datagrams can arrive before `server` is assigned, and their tasks read it. Starting the
    // thread last makes the assignment visible to them.
    agent.startThread();
  }

  /// Binds the port and starts the node.
  ///
  /// @param loops the event loops for QUIC; the caller must close them after the node
  /// @param identity the keypair whose public key is [VotorSetup#identity]
  /// @throws IllegalStateException if the address cannot be bound
  public static VotorNode start(
      PortLoops loops,
      InetSocketAddress bind,
      Keypair identity,
      VotorSetup setup,
      VotorListener listener) {
    return new VotorNode(loops, bind, identity, setup, listener);
  }

  private boolean isStaked(Pubkey peer) {
    return ranks.apply(nextSlot).filter(map -> map.rankOf(peer).isPresent()).isPresent();
  }

  private void onDatagram(Pubkey sender, byte[] datagram) {
    submit(
        votorAgent -> {
          if (votorAgent.received(sender, datagram, System.nanoTime())) {
            server.ban(sender);
          }
          votorAgent.forgers().forEach(server::ban);
        });
  }

  /// Sends a newly connected peer the latest messages that it may have missed.
  private void sendCatchUp(Pubkey peer) {
    submit(
        votorAgent -> {
          List<byte[]> messages = votorAgent.retransmittable();
          messages
              .subList(Math.max(0, messages.size() - MAX_CATCH_UP_MESSAGES), messages.size())
              .forEach(each -> dialler.send(peer, each));
        });
  }

  /// Sets the peers to which this node sends its messages: all other staked validators for a voting
  /// node, and none for a non-voting one.
  public void peers(Map<Pubkey, InetSocketAddress> addresses) {
    dialler.peers(addresses);
  }

  /// Notifies the node that a block is complete and valid, so that it may vote for it.
  public void blockComplete(BlockRef block, BlockRef parent) {
    submit(votorAgent -> votorAgent.blockComplete(block, parent, System.nanoTime()));
  }

  /// Adds a certificate that did not arrive as a datagram, such as one from a block footer.
  public void certificate(Certificate certificate) {
    submit(
        votorAgent -> {
          var _ = votorAgent.certificate(certificate, System.nanoTime());
        });
  }

  /// Queues a task for the agent's thread. If the queue is full, the task is dropped.
  public void submit(Consumer<VotorAgent> task) {
    agent.submit(
        votorAgent -> {
          task.accept(votorAgent);
          nextSlot = votorAgent.root().slot() + 1;
        });
  }

  /// Returns the bound address, whose port the system chose if `bind` had port 0.
  public InetSocketAddress localAddress() {
    return server.localAddress();
  }

  /// Returns the server, which holds the inbound connections and their counters.
  ///
  /// @hidden
  public VotorServer server() {
    return server;
  }

  /// Returns the client, which holds the outbound connections.
  ///
  /// @hidden
  public VotorDialler dialler() {
    return dialler;
  }

  /// Returns the number of messages, blocks and other tasks dropped because the agent's queue was
  /// full.
  public long shed() {
    return agent.shed();
  }

  /// Stops the thread and closes the connections. Do not call it from an event loop or a listener.
  @Override
  public void close() {
    agent.close();
    dialler.close();
    server.close();
  }
}
