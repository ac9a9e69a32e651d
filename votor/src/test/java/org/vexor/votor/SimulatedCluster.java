package org.vexor.votor;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BiPredicate;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.certificate.Vote;
import org.vexor.votor.voter.VoteHistory;

/// Runs Votor agents on a simulated clock and a network with delay and loss. Nodes are identified
/// by rank, their index in the validator set. They take turns as leader for a window of four slots.
/// A leader that is connected produces one block per slot once its window has a valid parent.
final class SimulatedCluster {
  private static final long STEP_NS = 5_000_000;
  private static final long SLOT_NS = 250_000_000;

  private final TestValidators validators;
  private final Random random;
  private final List<VotorAgent> agents = new ArrayList<>();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final BiPredicate<Integer, Integer> isLinked;
  private final double lossProbability;
  final List<Map<Long, Finality>> finalizedByRank = new ArrayList<>();
  final List<Vote> votes = new ArrayList<>();
  final Map<Long, Certificate> skipCertificates = new HashMap<>();

  /// Nodes of this rank and above receive different blocks for slots 4 to 7 than the other nodes,
  /// which simulates an equivocating leader.
  int equivocateFromRank = Integer.MAX_VALUE;

  private long nowNs;
  private long sequence;

  private record Event(long atNs, long sequence, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return atNs == other.atNs
          ? Long.compare(sequence, other.sequence)
          : Long.compare(atNs, other.atNs);
    }
  }

  /// Creates a cluster with one voting agent per validator.
  ///
  /// @param lossProbability the probability that a datagram is lost
  /// @param isLinked whether the node of the first rank can reach the node of the second
  SimulatedCluster(
      TestValidators validators,
      long seed,
      double lossProbability,
      BiPredicate<Integer, Integer> isLinked) {
    this.validators = validators;
    this.random = new Random(seed);
    this.lossProbability = lossProbability;
    this.isLinked = isLinked;
    int count = validators.ranks().validators().size();
    for (int rank = 0; rank < count; rank++) {
      finalizedByRank.add(new HashMap<>());
    }
    for (int rank = 0; rank < count; rank++) {
      agents.add(agent(rank));
    }
  }

  private VotorAgent agent(int rank) {
    VotorSetup setup =
        VotorSetup.listener(
                validators.identity(rank).publicKey(),
                TestValidators.SHRED_VERSION,
                _ -> Optional.of(validators.ranks()),
                TestValidators.GENESIS)
            .withVoter(validators.key(rank), VoteHistory.inMemory());
    VotorListener listener =
        new VotorListener() {
          @Override
          public void finalized(Finality finality) {
            finalizedByRank.get(rank).put(finality.block().slot(), finality);
          }

          @Override
          public void voted(Vote vote) {
            votes.add(vote);
          }

          @Override
          public void certified(Certificate certificate) {
            if (certificate.kind() == CertificateKind.SKIP) {
              skipCertificates.put(certificate.slot(), certificate);
            }
          }

          @Override
          public void parentReady(long slot, BlockRef parent) {
            if (rank == leader(slot) && isLinked.test(rank, rank)) {
              produceWindow(slot, parent);
            }
          }
        };
    return new VotorAgent(setup, datagram -> broadcast(rank, datagram), listener, nowNs);
  }

  private int leader(long slot) {
    return (int) (slot / 4 % finalizedByRank.size());
  }

  private void produceWindow(long firstSlot, BlockRef parent) {
    for (int rank = 0; rank < finalizedByRank.size(); rank++) {
      int to = rank;
      int variant = firstSlot == 4 && rank >= equivocateFromRank ? 1 : 0;
      BlockRef previous = parent;
      for (long slot = firstSlot; slot <= (firstSlot | 3); slot++) {
        BlockRef block = TestValidators.block(slot, variant);
        BlockRef blockParent = previous;
        if (isLinked.test(leader(firstSlot), to)) {
          long atNs = nowNs + (slot - firstSlot + 1) * SLOT_NS - 50_000_000;
          schedule(atNs + delayNs(), () -> agents.get(to).blockComplete(block, blockParent, nowNs));
        }
        previous = block;
      }
    }
  }

  private long delayNs() {
    return 5_000_000L + random.nextInt(40_000_000);
  }

  private void schedule(long atNs, Runnable action) {
    events.add(new Event(atNs, sequence++, action));
  }

  private void broadcast(int from, byte[] datagram) {
    Pubkey sender = validators.identity(from).publicKey();
    for (int rank = 0; rank < finalizedByRank.size(); rank++) {
      int to = rank;
      if (to != from && isLinked.test(from, to) && random.nextDouble() >= lossProbability) {
        schedule(
            nowNs + delayNs(),
            () -> {
              if (agents.get(to).received(sender, datagram, nowNs)) {
                throw new AssertionError("an honest message was taken for an offence");
              }
            });
      }
    }
  }

  /// Advances the simulated clock by `seconds`.
  void run(int seconds) {
    long endNs = nowNs + seconds * 1_000_000_000L;
    for (; nowNs < endNs; nowNs += STEP_NS) {
      while (!events.isEmpty() && events.element().atNs() <= nowNs) {
        events.remove().action().run();
      }
      agents.forEach(agent -> agent.doWork(nowNs));
    }
  }
}
