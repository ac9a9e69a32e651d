package org.vexor.tpu.landing;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.solana.rpc.SlotFeed;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.client.TpuClient;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.LeaderTracker;
import org.vexor.tpu.leader.RpcFollower;
import org.vexor.tpu.leader.ScheduleBook;
import org.vexor.tpu.leader.ScheduleKeeper;
import org.vexor.tpu.leader.ScheduleSource;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.leader.SlotSource;
import org.vexor.tpu.leader.Trouble;
import org.vexor.tpu.leader.TroubleLog;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.Submission;

/// A client of a cluster that is known by one node's RPC. A thread of its own follows the cluster
/// and asks what has landed; the methods are for any thread.
public final class Landing implements AutoCloseable {
  private static final long TEND_NS = 100_000_000;

  /// Who begins to send does not wait for another connection to be made: what it tells of is asked
  /// for until then.
  private static final long QUIET_NS = 2_000_000_000L;

  /// Longer than a blockhash and most nonces live: nodes say what is over.
  private static final Duration GIVE_UP_AFTER = Duration.ofDays(7);

  /// Asked, a node tells of a transaction when the block begins to hold it; our own blocks are
  /// whole before they tell. They have the first word for so long.
  private static final long TURBINE_FIRST_NS = 2_000_000_000L;

  private final Optional<ClusterFeed> link;
  private final SlotClock clock = new SlotClock(SlotClock.DEFAULT_SLOT_NS);
  private final RpcFollower follower;
  private final ScheduleBook book;
  private final ScheduleKeeper schedules;
  private final TroubleLog troubles;
  private final RpcClient nodes;
  private final PortLoops loops;
  private final LeaderPaths paths;
  private final QuicSender sender;
  private final TpuClient client;
  private final Thread thread;
  private final Verdicts verdicts;
  private Optional<SlotFeed> slotFeed = Optional.empty();
  private final Set<Signature> before = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// A block is whole as the next slot begins: then the node knows what it holds.
  private volatile boolean slotBegan;

  private volatile LeaderPlan plan =
      new LeaderPlan(Optional.empty(), List.of(), List.of(), List.of());

  /// @param link to the cluster's gossip, whose addresses count before the node's own list, and to
  ///   its blocks; started and closed by this
  /// @param ways opens the ways to the leaders on the loop that it is given; closed with this
  /// @param troubleLines take a line when something is not known, and when it is again
  /// @throws IOException when the node does not answer
  public Landing(
      ClusterRpc asked,
      Optional<? extends ClusterFeed> link,
      Function<PortLoops, LeaderPaths> ways,
      LandingRules rules,
      HistoryListener listener,
      Consumer<String> troubleLines)
      throws IOException {
    this.link = link.map(feed -> feed);
    Epochs epochs = asked.epochs();
    // From here on there is something else to do while a node wants to be left alone.
    ClusterRpc rpc = new ClusterRpc(asked.client().withoutWaiting());
    nodes = rpc.client();
    book = new ScheduleBook(epochs);
    follower = new RpcFollower(rpc, clock, epochs);
    schedules = new ScheduleKeeper(book, ScheduleSource.rpc(rpc, epochs));
    troubles = new TroubleLog(troubleLines);
    List<LeaderContacts> sources = new ArrayList<>();
    link.ifPresent(joined -> sources.add(joined.contacts()));
    sources.add(follower);
    LeaderTracker tracker =
        new LeaderTracker(clock, book, LeaderContacts.firstOf(sources), rules.fanOut());
    TransactionHistory history =
        new TransactionHistory(
            TransactionHistory.DEFAULT_STORIES,
            System::nanoTime,
            () -> clock.estimate(System.nanoTime()).map(SlotEstimate::slot).orElse(-1L),
            book::leader,
            listener);
    loops = PortLoops.start("tpu-client", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
    try {
      paths = ways.apply(loops);
    } catch (RuntimeException e) {
      loops.close();
      throw e;
    }
    sender =
        QuicSender.start(
            paths,
            SenderOptions.DEFAULT
                .withGiveUpAfter(GIVE_UP_AFTER)
                .withAnyCertificate(_ -> !rules.strictKeys()),
            TpuClient.leaders(tracker, System::nanoTime),
            history,
            paths.timer(),
            new SplittableRandom(),
            CacheObserver.NONE);
    client = new TpuClient(sender, tracker, history, System::nanoTime);
    verdicts =
        new Verdicts(
            asking(rpc),
            client,
            link.filter(ClusterFeed::receivesBlocks).map(joined -> TURBINE_FIRST_NS),
            rules::isEnough);
    thread = Thread.ofPlatform().name("landing").daemon().unstarted(this::follow);
  }

  private static Verdicts.Asked asking(ClusterRpc rpc) {
    return new Verdicts.Asked() {
      @Override
      public ClusterRpc.Statuses statuses(List<Signature> signatures, boolean history)
          throws RpcException {
        return rpc.signatureStatuses(signatures, history);
      }

      @Override
      public ClusterRpc.Validity validity(Lifetime lifetime, String commitment)
          throws RpcException {
        return lifetime.ask(rpc, commitment);
      }

      @Override
      public long balance(Pubkey account) throws RpcException {
        return rpc.balance(account);
      }
    };
  }

  /// Hears of slots by a node's WebSocket too, as they begin there: asking tells of them up to a
  /// slot later. To be called before [#start].
  ///
  /// @param webSocket `ws` or `wss`
  public void hearSlots(URI webSocket) {
    slotFeed = Optional.of(new SlotFeed(webSocket, this::slotHeard));
  }

  private void slotHeard(long slot) {
    long nowNs = System.nanoTime();
    boolean _ = clock.observe(SlotSource.RPC, slot, nowNs);
    follower.told(nowNs);
    slotBegan = true;
    LockSupport.unpark(thread);
  }

  /// Slots heard by WebSocket.
  public long slotsHeard() {
    return slotFeed.map(SlotFeed::heard).orElse(0L);
  }

  /// Begins to follow the cluster.
  ///
  /// @throws org.vexor.packet.PortException when a port of the link cannot be bound
  public void start() {
    link.ifPresent(joined -> joined.start(this::leader, this::complete));
    thread.start();
  }

  private boolean leader(long slot, byte[] target) {
    Optional<Pubkey> leader = book.leader(slot);
    leader.ifPresent(key -> key.copyTo(target, 0));
    return leader.isPresent();
  }

  /// A whole block came by turbine.
  private void complete(long slot, List<Signature> signatures) {
    long nowNs = System.nanoTime();
    for (Signature signature : signatures) {
      verdicts.inOwnBlock(
          signature, new Sighting(slot, Sighting.Via.TURBINE, nowNs, Optional.empty()));
    }
  }

  private void follow() {
    long startNs = System.nanoTime();
    long nextAskNs = startNs;
    boolean hears = false;
    while (!closed) {
      hears = hears || client.pending() > 0 || System.nanoTime() - startNs > QUIET_NS;
      if (hears) {
        slotFeed.ifPresent(feed -> feed.doWork(System.nanoTime()));
      }
      follower.doWork(System::nanoTime);
      long nowNs = System.nanoTime();
      long newest = link.map(ClusterFeed::newestSlot).orElse(-1L);
      if (newest >= 0) {
        boolean _ = clock.observe(SlotSource.SHREDS, newest, nowNs);
      }
      clock.estimate(nowNs).ifPresent(estimate -> schedules.doWork(estimate.slot(), nowNs));
      plan = client.doWork();
      troubles.update(troubles(plan));
      if (slotBegan || nowNs - nextAskNs >= 0) {
        slotBegan = false; // first: what begins while the node is asked is asked for again
        ask(System.nanoTime());
        nextAskNs = System.nanoTime() + clock.slotNs(nowNs);
      }
      LockSupport.parkNanos(TEND_NS);
    }
  }

  private List<Trouble> troubles(LeaderPlan now) {
    List<Trouble> all = new ArrayList<>(now.troubles());
    nodes.troubles().stream().map(Trouble.NoAnswer::new).forEach(all::add);
    slotFeed.flatMap(SlotFeed::trouble).map(Trouble.NoFeed::new).ifPresent(all::add);
    return all;
  }

  /// Asks after what is not final yet.
  private void ask(long nowNs) {
    long slot = clock.estimate(nowNs).map(SlotEstimate::earliest).orElse(-1L);
    try {
      verdicts.doWork(slot, nowNs);
    } catch (RpcException e) {
      // The follower tells of it; asked again in a while.
    }
  }

  /// Sends a transaction until it has landed for good, or cannot any more.
  ///
  /// @param lastValidSlot after which it is not waited for where no node answers
  public Submission submit(Signature signature, byte[] transaction, long lastValidSlot) {
    return submit(SendRequest.of(signature, transaction, lastValidSlot));
  }

  /// Sends what is asked for until it has landed for good, or cannot any more. One that is under
  /// way already is sent once more.
  public Submission submit(SendRequest request) {
    long slot = clock.estimate(System.nanoTime()).map(SlotEstimate::earliest).orElse(-1L);
    // Nodes say when it is over: slots without a block lengthen the life of a blockhash.
    long limit = request.lastValidSlot() < slot ? request.lastValidSlot() : SendRequest.NO_LIMIT;
    Submission submission =
        client.submit(
            new SendRequest(
                request.signature(),
                request.transaction(),
                limit,
                request.priority(),
                request.targets(),
                request.retries()));
    if (submission == Submission.ACCEPTED) {
      verdicts.add(
          request.signature(),
          Lifetime.of(request.transaction()),
          payer(request.transaction()),
          request.lastValidSlot(),
          System.nanoTime());
    }
    return submission;
  }

  private static Optional<Pubkey> payer(byte[] transaction) {
    var view = new TransactionView();
    return view.parseExact(transaction, 0, transaction.length) == TransactionRefusal.NONE
        ? Optional.of(Pubkey.of(transaction, view.accountOffset(0)))
        : Optional.empty();
  }

  /// Writes down a transaction that was in a block before anybody submitted it here; it is not
  /// sent.
  public void landedBefore(Signature signature, SignatureStatus status) {
    boolean isNew = client.history().accepted(signature);
    boolean isFirst =
        client
            .history()
            .seen(
                signature,
                new Sighting(status.slot(), Sighting.Via.RPC, System.nanoTime(), status.error()));
    if (isNew && isFirst) {
      before.add(signature);
    }
  }

  /// Whether a transaction was in a block before it was submitted here.
  public boolean wasBefore(Signature signature) {
    return before.contains(signature);
  }

  /// Ends a transaction whose blockhash has become too old.
  ///
  /// @return false when it is over already
  public boolean expire(Signature signature) {
    verdicts.forget(signature);
    return client.expire(signature);
  }

  /// Sends votes by QUIC from where transactions go out; to be closed before this.
  ///
  /// @param lines say what QUIC made of each vote
  public VoteQuic votes(Consumer<String> lines) {
    return new VoteQuic(paths, lines);
  }

  /// Nanoseconds of a slot, as far as is known now.
  public long slotNs() {
    return clock.slotNs(System.nanoTime());
  }

  /// Whom it would send to now.
  public LeaderPlan plan() {
    return plan;
  }

  /// Whether all whom it would send to now are connected.
  public boolean isConnected() {
    return client.isConnected();
  }

  /// What became of what was submitted.
  public TransactionHistory history() {
    return client.history();
  }

  /// Transactions that are neither over nor in a block to which the cluster agreed as far as the
  /// rules want.
  public int open() {
    return verdicts.open(System.nanoTime());
  }

  /// Why the node does not answer.
  public Optional<String> rpcTrouble() {
    return follower.trouble().or(schedules::trouble);
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    link.ifPresent(ClusterFeed::close);
    slotFeed.ifPresent(SlotFeed::close);
    sender.close();
    paths.close();
    loops.close();
  }
}
