package org.vexor.node.sending;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.route.Egress;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.landing.ClusterFeed;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.EndReason;
import org.vexor.tpu.landing.LeaderSource;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.landing.Submission;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.LeaderFilter;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.turbine.verify.SlotLeaders;

/// A transaction sender that finds its target nodes through gossip, without an RPC node. With a
/// leader schedule it sends to the next leaders. Otherwise it broadcasts to the voters, the nodes
/// whose votes arrive through gossip, because the leader is one of them. See [#leaders()]. Only its
/// [LeaderSource] methods are thread-safe.
public final class GossipOnlySender implements LeaderSource, AutoCloseable {
  /// Transactions go to the leaders of the slots from `SLOTS_BACK` before the newest known slot to
  /// [#SLOTS_AHEAD] after it. Most of the range lies ahead, because the newest known slot can come
  /// from votes, which are cast only after a slot has ended.
  private static final int SLOTS_BACK = 1;

  private static final int SLOTS_AHEAD = 2 * Epochs.LEADER_WINDOW_SLOTS;

  /// How far the cluster may be ahead of the newest known slot.
  private static final int MARGIN_SLOTS = 2;

  /// How far the range is extended to reach a leader that the filter allows: about the lifetime of
  /// a blockhash, within the slots in which the service finds shared addresses.
  private static final int MAX_SLOTS_AHEAD = 160;

  /// Discovery of the voters ends when no new one has appeared for this long. A short time suffices
  /// because every voter votes in every slot.
  private static final long QUIET_PERIOD_NS = 1_500_000_000L;

  /// If gossip carries no votes, discovery ends when no new node with a TPU port has appeared for
  /// this long.
  private static final long QUIET_PERIOD_WITHOUT_VOTES_NS = 4_000_000_000L;

  /// The minimum discovery time without a leader schedule. Every node pushes its contact info
  /// within 7.5 s. Until then this node may know only the entrypoint, and would mistake the
  /// entrypoint for the only leader.
  private static final long MIN_DISCOVERY_NS = 9_000_000_000L;

  private static final long POLL_INTERVAL_NS = 20_000_000;

  private final ClusterLink link;
  private final Optional<LongFunction<Optional<Pubkey>>> schedule;
  private final int maxTargets;
  private final PortLoops loops;
  private final LeaderPaths paths;
  private final SendTransactionService service;
  private final SendDriver driver;
  private final LeaderFilter filter;
  private final boolean receivesBlocks;

  /// The dependencies and settings of a [GossipOnlySender].
  ///
  /// @param link the connection to the cluster, not started yet; it is closed when the sender is
  ///   closed or fails to start
  /// @param leaders the configured leader schedule, if any
  /// @param rules the fanout is the maximum number of targets per transaction
  /// @param local the local address to send from
  /// @param egress the route to the leaders: direct or through a proxy
  public record Dependencies(
      ClusterLink link,
      Optional<SlotLeaders> leaders,
      SendOptions rules,
      InetSocketAddress local,
      Egress egress,
      Keypair identity,
      HistoryListener listener) {
    /// Copies the public key of the slot's leader into `keyBuffer`. Without a leader schedule, the
    /// leader is known only if the cluster has exactly one voter.
    ///
    /// @return false if the leader is unknown
    private boolean leader(long slot, byte[] keyBuffer) {
      if (leaders.isPresent()) {
        return leaders.get().leader(slot, keyBuffer);
      }
      List<Pubkey> voterKeys = link.voters().all();
      if (voterKeys.size() != 1) {
        return false;
      }
      voterKeys.getFirst().copyTo(keyBuffer, 0);
      return true;
    }

    private boolean knowsLeaders() {
      return leaders.isPresent() || link.voters().all().size() == 1;
    }
  }

  private GossipOnlySender(Dependencies dependencies) {
    link = dependencies.link();
    schedule = dependencies.leaders().map(keys -> ClusterFeed.SlotKeys.asFunction(keys::leader));
    maxTargets = dependencies.rules().fanOut().leaders();
    filter = dependencies.rules().leaderFilter();
    receivesBlocks = link.receivesBlocks() && dependencies.knowsLeaders();
    loops = PortLoops.start("tpu-client", 1, () -> PacketEngines.local(EngineOptions.ETHERNET));
    paths = dependencies.egress().leaders(loops, dependencies.local(), 1, dependencies.identity());
    driver =
        new SendDriver(
            new ClusterSources(
                System::nanoTime,
                schedule.orElse(_ -> Optional.empty()),
                link.contacts(),
                this::newestSlot,
                receivesBlocks,
                Optional.empty(),
                Optional.of(this)),
            SendTransactionService.SenderFactory.quic(paths, paths.timer()),
            dependencies.rules(),
            dependencies.listener(),
            SendTransactionService.MAX_POOL_SIZE);
    service = driver.service();
    link.onBlock(driver);
  }

  /// Joins the cluster, waits for at most `timeout` while gossip discovers the voters and any
  /// scheduled leaders, and returns a sender.
  ///
  /// @throws org.vexor.packet.PortException if the link cannot bind a port
  /// @throws IllegalStateException if the local address cannot be bound
  public static GossipOnlySender join(Dependencies dependencies, Duration timeout) {
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    try {
      dependencies.link().start(dependencies::leader);
      awaitVoters(
          dependencies.link(), dependencies.leaders().isPresent() ? 0 : MIN_DISCOVERY_NS, timeout);
      var broadcast = new GossipOnlySender(dependencies);
      // A schedule is usable only once the current slot and a leader's address are known.
      while (dependencies.leaders().isPresent()
          && broadcast.scheduledTargets().isEmpty()
          && System.nanoTime() - deadlineNs < 0) {
        int _ = broadcast.driver.doWork();
        LockSupport.parkNanos(POLL_INTERVAL_NS);
      }
      return broadcast;
    } catch (RuntimeException e) {
      dependencies.link().close();
      throw e;
    }
  }

  /// Waits until the number of voters is above zero and has stopped changing, but at least for
  /// `minimumNs` and at most for `timeout`. If gossip carries no votes, as under Alpenglow
  /// consensus, the nodes with a TPU port are counted instead.
  private static void awaitVoters(ClusterLink link, long minimumNs, Duration timeout) {
    long startNs = System.nanoTime();
    long lastChangeNs = startNs;
    int previousCount = 0;
    boolean hasVoters = false;
    while (System.nanoTime() - startNs < timeout.toNanos()
        && (previousCount == 0
            || System.nanoTime() - startNs < minimumNs
            || System.nanoTime() - lastChangeNs
                < (hasVoters ? QUIET_PERIOD_NS : QUIET_PERIOD_WITHOUT_VOTES_NS))) {
      LockSupport.parkNanos(POLL_INTERVAL_NS);
      hasVoters = !link.voters().all().isEmpty();
      int count = hasVoters ? link.voters().all().size() : link.tpuNodes().size();
      if (count != previousCount) {
        previousCount = count;
        lastChangeNs = System.nanoTime();
      }
    }
  }

  private long newestSlot() {
    return Math.max(link.newestSlot(), link.voters().newestSlot());
  }

  /// The nodes that a transaction is sent to now, at most `maxTargets`. They are the next leaders
  /// if the TPU address of any of them is known. Otherwise they are the voters or, if there are no
  /// voters, all nodes with a TPU port, provided that these number at most `maxTargets`.
  @Override
  public List<TpuTarget> leaders() {
    List<TpuTarget> leaderTargets = scheduledTargets();
    if (!leaderTargets.isEmpty()) {
      return leaderTargets;
    }
    if (!link.voters().all().isEmpty()) {
      return resolveTargets(link.voters().all());
    }
    // With more than `maxTargets` nodes, a sample would rarely contain the leader.
    List<Pubkey> tpuNodeKeys = link.tpuNodes();
    return tpuNodeKeys.size() <= maxTargets ? resolveTargets(tpuNodeKeys) : List.of();
  }

  @Override
  public boolean allows(TpuTarget target) {
    return service.allows(target);
  }

  /// The next leaders whose TPU address is known; empty without a schedule or a current slot.
  private List<TpuTarget> scheduledTargets() {
    var _ = service.currentPlan(); // refreshes the shared addresses
    long newestSlot = newestSlot();
    return schedule.isEmpty() || newestSlot < 0
        ? List.of()
        : resolveTargets(nextLeaders(newestSlot, schedule.get(), filter));
  }

  /// Returns the distinct leaders around `newestSlot`. The first is the next allowed one whose
  /// window cannot be over yet, so that any fanout includes it.
  static List<Pubkey> nextLeaders(
      long newestSlot, LongFunction<Optional<Pubkey>> schedule, LeaderFilter filter) {
    SequencedSet<Pubkey> leaderKeys = new LinkedHashSet<>();
    boolean hasUpcomingLeader = false;
    for (long slot = Math.max(0, newestSlot - SLOTS_BACK);
        slot <= newestSlot + (hasUpcomingLeader ? SLOTS_AHEAD : MAX_SLOTS_AHEAD);
        slot++) {
      Optional<Pubkey> leader = schedule.apply(slot);
      leader.ifPresent(leaderKeys::add);
      if (!hasUpcomingLeader
          && slot >= newestSlot + MARGIN_SLOTS
          && leader.map(filter::allows).orElse(true)) {
        hasUpcomingLeader = true;
        leader.ifPresent(leaderKeys::addFirst);
      }
    }
    return List.copyOf(leaderKeys);
  }

  /// Returns the first `maxTargets` of `nodes` that can and may be sent to.
  private List<TpuTarget> resolveTargets(List<Pubkey> nodes) {
    return allowedTargets(nodes, link.voters().all(), link.contacts(), filter)
        .filter(this::allows)
        .limit(maxTargets)
        .toList();
  }

  /// Returns those of `nodes` whose TPU address is known, and is not that of an excluded one of
  /// `nodes` or `voters`.
  static Stream<TpuTarget> allowedTargets(
      List<Pubkey> nodes, List<Pubkey> voters, LeaderContacts contacts, LeaderFilter filter) {
    Function<Pubkey, Stream<InetSocketAddress>> address =
        node -> contacts.contact(node).flatMap(contact -> contact.tpu()).stream();
    Set<InetSocketAddress> excludedAddresses =
        Stream.concat(nodes.stream(), voters.stream())
            .filter(node -> !filter.allows(node))
            .flatMap(address)
            .collect(Collectors.toSet());
    return nodes.stream()
        .flatMap(node -> address.apply(node).map(tpu -> new TpuTarget(node, tpu)))
        .filter(target -> !excludedAddresses.contains(target.address()));
  }

  /// Starts connecting to the current targets, without waiting.
  ///
  /// @return whether there are targets, and all are already connected
  public boolean connect() {
    int _ = driver.doWork();
    service.sender().warm(leaders());
    return service.isConnected();
  }

  /// Whether this sender receives blocks, and so can detect that a transaction has landed in one.
  /// If so, transactions are retried until they land; otherwise each is sent once to each target.
  public boolean receivesBlocks() {
    return receivesBlocks;
  }

  public ClusterLink link() {
    return link;
  }

  /// Sends a transaction.
  public Submission submit(Signature signature, byte[] transaction) {
    int _ = driver.doWork();
    return service.submit(SendRequest.of(signature, transaction, SendRequest.NO_LIMIT));
  }

  /// The delivery history of submitted transactions.
  public TransactionHistory history() {
    return service.history();
  }

  /// Resends the submitted transactions until each is in a block that the cluster has built on, or
  /// 150 blocks have passed, or no block has arrived for a minute.
  ///
  /// @return the number of transactions that the cluster has built on
  public long awaitEndings() {
    while ((receivesBlocks ? service.unconfirmedCount() : service.untrackedCount()) > 0) {
      driver.awaitWork();
      int _ = driver.doWork();
    }
    return service.endCounts().getOrDefault(EndReason.INCLUDED, 0L);
  }

  @Override
  public void close() {
    link.close();
    service.close();
    paths.close();
    loops.close();
  }
}
