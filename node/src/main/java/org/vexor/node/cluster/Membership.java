package org.vexor.node.cluster;

import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipCount;
import org.vexor.gossip.node.GossipCounters;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipNode;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.gossip.table.Stakes;
import org.vexor.node.status.Hearing;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.solana.Pubkey;

/// A node's place in the cluster: others know from it what the node serves, and it knows them.
public final class Membership implements AutoCloseable {
  /// Peers refresh their contact info every 7.5 s.
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(20);

  private final GossipService service;
  private final Supplier<Map<Pubkey, Long>> stakes;
  private final PrintWriter messages;
  private final Instances instances;
  private volatile JoinPlan plan;
  private Optional<EntrypointMonitor> monitor = Optional.empty();
  private long valuesReceived = -1;
  private long valueReceivedNs;
  private volatile boolean isGossipSilent;
  private volatile boolean isTurbineSilent;
  private volatile Optional<String> versionMismatch = Optional.empty();
  private volatile Map<SocketKey, Endpoint> sockets;
  private Map<Pubkey, Long> told = Map.of();
  private int printed = -1;

  private Membership(
      JoinPlan plan,
      GossipService service,
      Supplier<Map<Pubkey, Long>> stakes,
      PrintWriter messages,
      Instances instances,
      Map<SocketKey, Endpoint> sockets) {
    this.plan = plan;
    this.sockets = Map.copyOf(sockets);
    this.service = service;
    this.stakes = stakes;
    this.messages = messages;
    this.instances = instances;
  }

  /// Joins.
  ///
  /// @param served where the node is bound for what it serves besides gossip
  /// @param stakes lamports by identity, as known at each moment
  /// @param ousted called when the node must exit; see [#isOusted]
  /// @throws org.vexor.packet.PortException when the gossip port cannot be bound
  public static Membership join(
      JoinPlan plan,
      Map<SocketKey, Endpoint> served,
      Supplier<Map<Pubkey, Long>> stakes,
      PrintWriter messages,
      Runnable ousted) {
    return join(plan, served, stakes, messages, ousted, vote -> {});
  }

  /// Joins, and hears of votes.
  ///
  /// @param served where the node is bound for what it serves besides gossip
  /// @param stakes lamports by identity, as known at each moment
  /// @param ousted called when the node must exit; see [#isOusted]
  /// @param votes is told each vote that gossip brings, on gossip's thread
  /// @throws org.vexor.packet.PortException when the gossip port cannot be bound
  public static Membership join(
      JoinPlan plan,
      Map<SocketKey, Endpoint> served,
      Supplier<Map<Pubkey, Long>> stakes,
      PrintWriter messages,
      Runnable ousted,
      Consumer<CrdsData.Vote> votes) {
    PacketEngine engine = PacketEngines.local(EngineOptions.DEFAULT);
    return join(plan, engine, served, stakes, messages, new Instances(messages, ousted, votes));
  }

  /// Joins on an engine that is given.
  ///
  /// @param engine closed with this, and when this fails
  /// @param served where the node is bound for what it serves besides gossip
  /// @param stakes lamports by identity, as known at each moment
  /// @param ousted called when the node must exit; see [#isOusted]
  /// @throws org.vexor.packet.PortException when the gossip port cannot be bound
  public static Membership join(
      JoinPlan plan,
      PacketEngine engine,
      Map<SocketKey, Endpoint> served,
      Supplier<Map<Pubkey, Long>> stakes,
      PrintWriter messages,
      Runnable ousted) {
    return join(
        plan, engine, served, stakes, messages, new Instances(messages, ousted, vote -> {}));
  }

  private static Membership join(
      JoinPlan plan,
      PacketEngine engine,
      Map<SocketKey, Endpoint> served,
      Supplier<Map<Pubkey, Long>> stakes,
      PrintWriter messages,
      Instances instances) {
    Map<SocketKey, Endpoint> sockets = new EnumMap<>(SocketKey.class);
    served.forEach((key, local) -> sockets.put(key, plan.reached(local)));
    Endpoint bind = gossipBind(plan, messages);
    sockets.put(SocketKey.GOSSIP, plan.reached(bind));
    GossipService service =
        GossipService.start(
            engine,
            PortOptions.bind(bind),
            plan.identity(),
            GossipOptions.of(
                plan.shredVersion(),
                sockets,
                TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
                plan.entrypoints()),
            instances,
            plan.contacts());
    sockets.put(SocketKey.GOSSIP, plan.reached(service.node().port().localEndpoint()));
    if (!sockets.get(SocketKey.GOSSIP).equals(service.node().gossip())) {
      // The port is not where it was asked for, but at a proxy.
      boolean _ = service.node().sockets(sockets);
    }
    announce(plan, sockets, messages);
    return new Membership(plan, service, stakes, messages, instances, sockets);
  }

  private static Endpoint gossipBind(JoinPlan plan, PrintWriter messages) {
    Endpoint bind = plan.bind();
    boolean isDefault = plan.supervision().filter(JoinPlan.Supervision::isPortDefault).isPresent();
    if (!isDefault || bind.port() == 0 || PortCheck.isFree(bind)) {
      return bind;
    }
    messages.println(
        "warning: cannot bind the default gossip address %s, using a random port; set --gossip-bind"
            .formatted(bind));
    return bind.withPort(0);
  }

  private static void announce(
      JoinPlan plan, Map<SocketKey, Endpoint> sockets, PrintWriter messages) {
    messages.println("gossip joined as " + plan.identity().publicKey());
    messages.println("  shred version " + plan.shredVersion());
    sockets.forEach(
        (key, endpoint) -> messages.println("  %-13s %s".formatted(key.text(), endpoint)));
    for (Endpoint local :
        plan.supervision().map(JoinPlan.Supervision::unreachable).orElse(List.of())) {
      if (sockets.containsValue(plan.reached(local))) { // else the port is at a proxy
        messages.println(
            "warning: the entrypoint cannot reach UDP %s; check the firewall and NAT port forwarding"
                .formatted(plan.reached(local)));
      }
    }
    messages.flush();
  }

  /// Says where something that the node serves is bound now; others are told at once when that is
  /// news. By whoever calls [#tick].
  public void moved(SocketKey key, Endpoint local) {
    Endpoint reached = plan.reached(local);
    if (!reached.equals(sockets.get(key))) {
      var now = new EnumMap<>(sockets);
      now.put(key, reached);
      sockets = Map.copyOf(now);
      boolean _ = service.node().sockets(now);
      messages.println("gossip: others reach %s at %s now".formatted(key.text(), reached));
      messages.flush();
    }
  }

  /// Whether the cluster goes by Tower consensus: else nobody wants what only that needs.
  public void tower(boolean isTower) {
    service.node().tower(isTower);
  }

  /// Does what is due; to be called once a second, by one thread.
  public void tick() {
    tick(System.nanoTime());
  }

  /// The same, at a given monotonic time.
  public void tick(long nowNs) {
    supervise(nowNs);
    moved(SocketKey.GOSSIP, service.node().port().localEndpoint());
    Map<Pubkey, Long> now = stakes.get();
    if (!now.equals(told)) {
      service.node().stakes(Stakes.of(now));
      told = now;
    }
    int peers = service.node().contacts().size();
    // On a public cluster the count changes every second: log only when it doubles or halves.
    if (peers != printed && (peers >= 2 * printed || 2 * peers < printed)) {
      print("gossip: " + peers + " peers");
      printed = peers;
    }
  }

  private void supervise(long nowNs) {
    GossipCounters counters = node().counters();
    long values =
        counters.get(GossipCount.VALUES_INSERTED) + counters.get(GossipCount.VALUES_REPLACED);
    if (values != valuesReceived) {
      valuesReceived = values;
      valueReceivedNs = nowNs;
    }
    isGossipSilent = nowNs - valueReceivedNs >= SILENCE_NS;
    if (monitor.isEmpty()) {
      monitor =
          plan.supervision()
              .map(
                  given -> new EntrypointMonitor(given.query(), Thread::startVirtualThread, nowNs));
    }
    monitor
        .flatMap(running -> running.poll(plan, isGossipSilent || isTurbineSilent, nowNs))
        .ifPresent(this::apply);
  }

  private void apply(EntrypointMonitor.Changes changes) {
    if (!changes.entrypoints().isEmpty()) {
      node().entrypoints(changes.entrypoints());
    }
    if (changes.address().isPresent()) {
      plan = plan.withSeen(changes.address().get()); // advertised by the next calls of moved()
    }
    if (changes.shredVersion().isEmpty()) {
      versionMismatch = Optional.empty();
    } else if (versionMismatch.isEmpty()) {
      String why =
          "the cluster restarted: its shred version changed from %d to %d"
              .formatted(plan.shredVersion(), changes.shredVersion().getAsInt());
      versionMismatch = Optional.of(why);
      if (plan.supervision().orElseThrow().isVersionPinned()) {
        print("warning: " + why + "; update or remove --shred-version");
      } else {
        // A restart may roll slots back, which invalidates the state of every stage.
        print("gossip: " + why + "; exiting with status 1 to rejoin at the next start");
        instances.seen = true;
        instances.ousted.run();
      }
    }
  }

  private void print(String line) {
    messages.println(line);
    messages.flush();
  }

  /// Whether packets may be sent to an address that a peer advertises: on a public cluster, not to
  /// a private one. Thread-safe; does not allocate.
  public boolean mayContact(Endpoint address) {
    return node().mayContact(address);
  }

  void turbineSilent(boolean isSilent) {
    isTurbineSilent = isSilent;
  }

  /// Whether no new gossip value has arrived lately. Staked peers stay in the table regardless.
  boolean isSilent() {
    return isGossipSilent;
  }

  /// A known reason for peers to ignore this node.
  Optional<Hearing.Trouble> diagnosis() {
    return versionMismatch
        .map(why -> new Hearing.Trouble(why, "update or remove --shred-version, and restart"))
        .or(
            () ->
                plan.supervision()
                    .flatMap(given -> given.clockSkew().get())
                    .map(why -> new Hearing.Trouble(why, ClockSkew.FIX)));
  }

  /// The node of gossip, for what it offers to other threads.
  public GossipNode node() {
    return service.node();
  }

  /// Where others reach this node, as it told them.
  public Map<SocketKey, Endpoint> sockets() {
    return sockets;
  }

  /// Whether gossip still runs.
  boolean isRunning() {
    return service.isRunning();
  }

  /// Whether the node must exit: a newer process has its identity, or the cluster restarted.
  public boolean isOusted() {
    return instances.seen;
  }

  /// Leaves, and says what came of all datagrams.
  @Override
  public void close() {
    service.close();
    GossipCounters counters = service.node().counters();
    messages.println(
        "gossip datagrams %d, unreadable %d, bad signatures %d, values refused %d"
            .formatted(
                counters.get(GossipCount.DATAGRAMS),
                counters.get(GossipCount.UNREADABLE),
                counters.get(GossipCount.BAD_SIGNATURES),
                counters.get(GossipCount.VALUES_REFUSED)));
    messages.flush();
  }

  private static final class Instances implements GossipListener {
    private final PrintWriter messages;
    private final Runnable ousted;
    private final Consumer<CrdsData.Vote> votes;
    private volatile boolean seen;

    private Instances(PrintWriter messages, Runnable ousted, Consumer<CrdsData.Vote> votes) {
      this.messages = messages;
      this.ousted = ousted;
      this.votes = votes;
    }

    @Override
    public void vote(CrdsData.Vote vote) {
      votes.accept(vote);
    }

    @Override
    public void duplicateInstance(ContactInfo other) {
      if (seen) {
        return;
      }
      seen = true;
      messages.println(
          "gossip: another process runs with our identity, since later, at "
              + other.socket(SocketKey.GOSSIP).map(Endpoint::toString).orElse("no address")
              + "; this one ends");
      messages.flush();
      ousted.run();
    }
  }
}
