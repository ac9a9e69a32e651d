package org.vexor.localnet.votes;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.votor.VotorAgent;
import org.vexor.votor.VotorListener;

/// Alpenglow voters that exchange datagrams in memory without loss or delay, for deterministic
/// runs. [#doWork] runs on one thread; the methods that supply input are thread-safe.
public final class DirectVoters implements Voters {
  private final ValidatorSet validatorSet;
  private final LongSupplier clockNs;
  private final List<VotorAgent> voters = new ArrayList<>();
  private final Queue<Envelope> inFlight = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private volatile Optional<Links> links = Optional.empty();

  private record Envelope(int from, int to, ByteBuffer datagram) {}

  /// @param listeners the listener by node, called from this constructor and from [#doWork]
  public DirectVoters(
      ValidatorSet validatorSet, IntFunction<VotorListener> listeners, LongSupplier clockNs) {
    this.validatorSet = validatorSet;
    this.clockNs = clockNs;
    for (int node = 0; node < validatorSet.members().size(); node++) {
      int from = node;
      voters.add(
          new VotorAgent(
              validatorSet.setup(node),
              datagram -> send(from, datagram),
              listeners.apply(node),
              clockNs.getAsLong()));
    }
  }

  private void send(int from, byte[] datagram) {
    for (int to = 0; to < validatorSet.members().size(); to++) {
      if (to != from) {
        inFlight.add(new Envelope(from, to, ByteBuffer.wrap(datagram)));
      }
    }
  }

  @Override
  public Optional<InetSocketAddress> address(int node) {
    return Optional.empty();
  }

  @Override
  public void follow(Links current) {
    links = Optional.of(current);
  }

  private boolean canReceive(int to, int from) {
    return links.isEmpty() || links.get().hears(to, from);
  }

  @Override
  public void complete(int node, BlockRef block, BlockRef parent) {
    tasks.add(() -> voters.get(node).blockComplete(block, parent, clockNs.getAsLong()));
  }

  @Override
  public void certificate(int node, Certificate certificate) {
    tasks.add(
        () -> {
          var _ = voters.get(node).certificate(certificate, clockNs.getAsLong());
        });
  }

  @Override
  public int doWork() {
    long nowNs = clockNs.getAsLong();
    int work = 0;
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
      work++;
    }
    for (Envelope next = inFlight.poll(); next != null; next = inFlight.poll()) {
      if (canReceive(next.to(), next.from())) {
        boolean _ =
            voters
                .get(next.to())
                .received(
                    validatorSet.members().get(next.from()).identity().publicKey(),
                    next.datagram().array(),
                    nowNs);
      }
      work++;
    }
    for (int node = 0; node < voters.size(); node++) {
      if (canReceive(node, node)) {
        work += voters.get(node).doWork(nowNs);
      }
    }
    return work;
  }

  @Override
  public String roleName() {
    return "votes";
  }
}
