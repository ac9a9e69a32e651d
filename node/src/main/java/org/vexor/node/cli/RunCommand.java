package org.vexor.node.cli;

import java.io.PrintWriter;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.node.cluster.ConsensusWatch;
import org.vexor.node.cluster.EpochFollower;
import org.vexor.node.cluster.GossipRow;
import org.vexor.node.cluster.JoinPlan;
import org.vexor.node.cluster.LeadersRow;
import org.vexor.node.cluster.Membership;
import org.vexor.node.cluster.TvuCompany;
import org.vexor.node.finality.ChainListener;
import org.vexor.node.finality.FinalityEvents;
import org.vexor.node.front.NodeFeed;
import org.vexor.node.front.NodeFront;
import org.vexor.node.masque.ProxyUse;
import org.vexor.node.metrics.NodeMetrics;
import org.vexor.node.route.WayOut;
import org.vexor.node.run.BlockEvents;
import org.vexor.node.run.BlockListeners;
import org.vexor.node.run.IdleMode;
import org.vexor.node.run.Ledger;
import org.vexor.node.run.Repair;
import org.vexor.node.run.RepairDuty;
import org.vexor.node.run.Retransmit;
import org.vexor.node.run.StopSignal;
import org.vexor.node.run.Ticker;
import org.vexor.node.run.TvuNode;
import org.vexor.node.run.TvuWatch;
import org.vexor.node.source.Sources;
import org.vexor.node.status.BackendRows;
import org.vexor.node.status.Components;
import org.vexor.node.status.TvuRow;
import org.vexor.node.stream.Streams;
import org.vexor.packet.Backend;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor run`: receives turbine and tells of blocks until it is stopped.
@Command(
    name = "run",
    description = {
      "Receive shreds by UDP and tell of every block: one line when a slot is complete or given"
          + " up.",
      "With --entrypoint it joins the cluster by gossip, so that others know where to send shreds.",
      "Runs until Ctrl-C or SIGTERM, then prints where every datagram went.",
      ""
    },
    mixinStandardHelpOptions = true)
final class RunCommand implements Callable<Integer> {
  private static final String UNCHECKED =
      "leader signatures are NOT checked: give --leader, --leader-schedule or --rpc to check them";

  @Option(
      names = "--tvu-bind",
      paramLabel = "ADDR:PORT",
      defaultValue = "0.0.0.0:9004",
      description =
          "where shreds arrive (default ${DEFAULT-VALUE}); a public cluster sends them to one node"
              + " for each IP address")
  private String tvuBind = "";

  @Mixin private ClusterOptions clusterOptions = new ClusterOptions();

  @Mixin private LeaderOptions leaderOptions = new LeaderOptions();

  @Mixin private EventsOption eventsOption = new EventsOption();

  @Mixin private BackendOptions backendOptions = new BackendOptions();

  @Mixin private ThreadOptions threadOptions = new ThreadOptions();

  @Mixin private HttpOptions httpOptions = new HttpOptions();

  @Mixin private StatusOptions statusOptions = new StatusOptions();

  @Mixin private MasqueOptions masqueOptions = new MasqueOptions();

  @Mixin private FrontOptions frontOptions = new FrontOptions();

  @Mixin private FinalityOptions finalityOptions = new FinalityOptions();

  @Mixin private LedgerOptions ledgerOptions = new LedgerOptions();

  @Mixin private StreamOptions streamOptions = new StreamOptions();

  @Mixin private RepairOptions repairOptions = new RepairOptions();

  @Mixin private ReceiverOptions receiverOptions = new ReceiverOptions();

  @Spec private CommandSpec spec;

  RunCommand() {}

  @Override
  public Integer call() throws UserException {
    threadOptions.hurry();
    Endpoint bind = endpoint();
    ThreadingMode threading = threadOptions.threading();
    Selection selection = backendOptions.selection(bind, TvuReceiver.engineOptions(threading));
    IdleMode idle = threadOptions.idle();
    Optional<SlotLeaders> given = leaderOptions.slotLeaders();
    Optional<NodeFeed> feed = frontOptions.feed(clusterOptions);
    PrintWriter output = eventsOption.open(spec.commandLine().getOut());
    PrintWriter messages = spec.commandLine().getErr();
    try (ProxyStart masque = ProxyStart.begin(masqueOptions, clusterOptions.identity(), messages);
        ClusterOptions.Setup setup = clusterOptions.setup(bind, messages);
        LedgerOptions.Opened ledger = ledgerOptions.open();
        StreamOptions.Opened streams =
            streamOptions.open(ledger.ledger(), clusterOptions, messages);
        FinalityOptions.Running finality =
            finalityOptions.start(
                setup.follower(),
                bound(masque),
                setup.shredVersion(),
                setup.join().map(JoinPlan::identity),
                repairOptions.limits(setup.join()),
                ledger.ledger().map(Ledger::resumeAfter).orElse(-1L),
                List.of(
                    new FinalityEvents(output, eventsOption.isGiven()),
                    ChainListener.of(
                        entry -> ledger.ledger().ifPresent(open -> open.finalized(entry))),
                    ChainListener.of(streams::finalized)))) {
      Optional<SlotLeaders> leaders = given.or(() -> setup.follower().map(EpochFollower::leaders));
      receiverOptions.retransmit().check(setup, leaders);
      receiverOptions.sources().check(repairOptions.serves(setup, ledger.ledger()));
      var listener = new BlockEvents(output, eventsOption.isGiven());
      PacketEngine engine =
          masque.isBound()
              ? bound(masque).engine("tvu", TvuReceiver.engineOptions(threading))
              : engine(selection);
      TvuReceiver receiver =
          receiverOptions.open(
              engine,
              selection,
              threading,
              setup.shredVersion(),
              leaders,
              streams.with(new BlockListeners(List.of(listener, finality.watch()))),
              feed,
              streams.with(ledger.sink()),
              repairOptions.desk(setup.join()));
      finality
          .watch()
          .onProgress(
              progress -> {
                receiver.follow(progress);
                if (progress.finalizedSlot() >= 0) {
                  setup.follower().ifPresent(follower -> follower.retainFrom(progress.nextSlot()));
                }
              });
      repairOptions
          .desk(setup.join())
          .ifPresent(
              desk ->
                  desk.pauseBacklogWhile(
                      () ->
                          streams.streams().filter(Streams::isCongested).isPresent()
                              || ledger.ledger().filter(Ledger::isCongested).isPresent()));
      return run(
          receiver, masque, setup, leaders, threading, idle, listener, feed, finality, ledger,
          streams);
    } finally {
      output.flush();
    }
  }

  /// By which others reach the node: its own ports, or the proxy's.
  private static WayOut bound(ProxyStart masque) throws UserException {
    return masque.isBound()
        ? masque.await().map(ProxyUse::way).orElse(WayOut.DIRECT)
        : WayOut.DIRECT;
  }

  /// @return the exit code
  private int run(
      TvuReceiver receiver,
      ProxyStart masqueStart,
      ClusterOptions.Setup setup,
      Optional<SlotLeaders> leaders,
      ThreadingMode threading,
      IdleMode idle,
      BlockEvents listener,
      Optional<NodeFeed> feed,
      FinalityOptions.Running finality,
      LedgerOptions.Opened ledger,
      StreamOptions.Opened streams)
      throws UserException {
    PrintWriter messages = spec.commandLine().getErr();
    StopSignal stop = StopSignal.install(receiver.engine()::wakeup);
    var watch = new TvuWatch(receiver, System::nanoTime, messages, listener::backend);
    watch.announce();
    if (!leaderOptions.areGiven() && setup.follower().isEmpty()) {
      messages.println(UNCHECKED);
    }
    confirm(receiver, watch);
    var components = new Components();
    components.add(new BackendRows(watch::status));
    components.add(new TvuRow(receiver, watch::status, watch.hearing()::trouble));
    var consensus =
        new ConsensusWatch(
            setup.follower(),
            finality.watch().figures()::newestSlot,
            receiver::finishedBlocks,
            messages);
    components.add(consensus);
    finality.show(components, receiver::newestSlot);
    ledger.ledger().ifPresent(components::add);
    streams.show(components);
    var metrics = new NodeMetrics(components, watch::status, receiver);
    finality.show(metrics);
    Optional<Membership> membership = Optional.empty();
    Optional<ProxyUse> masque = Optional.empty();
    Optional<NodeFront> front = Optional.empty();
    Optional<Repair> repair = Optional.empty();
    Optional<RepairDuty> duty = Optional.empty();
    Optional<Retransmit> retransmit = Optional.empty();
    Optional<Sources> sources = Optional.empty();
    try {
      masque = masqueStart.await();
      masque.ifPresent(use -> use.show(components));
      WarmUpThread.start(masque, threading, streams.answers(), stop);
      WayOut way = masque.map(ProxyUse::way).orElse(WayOut.DIRECT);
      Map<SocketKey, Supplier<Endpoint>> ports = finality.sockets();
      ports.put(SocketKey.TVU, receiver.port()::localEndpoint);
      duty = repairOptions.serve(setup, ledger.ledger(), receiver.port().localEndpoint(), way);
      duty.ifPresent(components::add);
      duty.ifPresent(open -> ports.put(SocketKey.SERVE_REPAIR, open.port()::localEndpoint));
      membership = join(setup, receiver, ports, way, stop);
      membership.ifPresent(joined -> components.add(new GossipRow(joined)));
      repair = repairOptions.start(setup.join(), membership, receiver.port().localEndpoint(), way);
      repair.ifPresent(components::add);
      retransmit =
          receiverOptions
              .retransmit()
              .start(setup, leaders, membership, receiver.port().localEndpoint(), way);
      retransmit.ifPresent(components::add);
      membership.ifPresent(joined -> watch.hearing().joined(new TvuCompany(joined)));
      membership.ifPresent(joined -> metrics.add(joined.node()));
      setup.follower().ifPresent(follower -> components.add(new LeadersRow(follower)));
      front =
          frontOptions.open(
              feed,
              new FrontOptions.Parts(clusterOptions, setup, membership, receiver, endpoint(), way),
              messages);
      front.ifPresent(components::add);
      sources =
          receiverOptions
              .sources()
              .start(
                  receiver,
                  idle,
                  backendOptions.networkInterface(),
                  clusterOptions.identity(),
                  setup.join().map(JoinPlan::seen));
      sources.ifPresent(components::add);
      front.ifPresent(open -> metrics.add(open.transactions()));
      var figures = finality.watch().figures();
      var page = new RunPage(components, receiver, watch, figures, leaders);
      try (var _ = httpOptions.serve(page.with(metrics, membership, masque, front), messages);
          var _ = statusOptions.serve(components, watch::status, messages)) {
        Optional<Membership> member = membership;
        Runnable follow =
            () -> {
              consensus.tick();
              member.ifPresent(joined -> joined.tower(!consensus.isWholeEpoch()));
              setup
                  .follower()
                  .ifPresent(known -> known.terms().slotMs().ifPresent(receiver::slotTime));
            };
        run(new TvuNode(receiver, idle, stop), watch, ports, membership, follow);
      }
    } catch (UserException e) {
      receiver.onClose(); // not started: nothing else closes it
      throw e;
    } finally {
      sources.ifPresent(Sources::close);
      front.ifPresent(NodeFront::close);
      repair.ifPresent(Repair::close);
      duty.ifPresent(RepairDuty::close);
      retransmit.ifPresent(Retransmit::close);
      membership.ifPresent(Membership::close);
      masqueStart.close();
      stop.finished();
    }
    return membership.filter(Membership::isOusted).isPresent() ? 1 : 0;
  }

  private void confirm(TvuReceiver receiver, TvuWatch watch) {
    boolean isXdp = watch.status().backend().backend() == Backend.AF_XDP;
    if (isXdp && backendOptions.confirmSeconds() > 0) {
      Confirmation.ask(
          backendOptions.confirmSeconds(),
          System.in,
          spec.commandLine().getErr(),
          () -> PacketEngines.confirm(receiver.engine()));
    }
  }

  /// Joins the cluster, if there is one to join: the ports are open by now, so they may be told.
  private Optional<Membership> join(
      ClusterOptions.Setup setup,
      TvuReceiver receiver,
      Map<SocketKey, Supplier<Endpoint>> ports,
      WayOut way,
      StopSignal stop)
      throws UserException {
    if (setup.join().isEmpty()) {
      return Optional.empty();
    }
    Map<SocketKey, Endpoint> served = new EnumMap<>(SocketKey.class);
    ports.forEach((key, port) -> served.put(key, port.get()));
    try {
      return Optional.of(
          Membership.join(
              setup.join().get(),
              way.engine("gossip", EngineOptions.DEFAULT),
              served,
              setup.stakes(),
              spec.commandLine().getErr(),
              () -> {
                stop.request();
                receiver.engine().wakeup();
              }));
    } catch (PortException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  /// The accounts are the last words, and do not wait for anybody who asks how it is.
  private static void run(
      TvuNode node,
      TvuWatch watch,
      Map<SocketKey, Supplier<Endpoint>> ports,
      Optional<Membership> membership,
      Runnable follow) {
    Runnable tick =
        () -> {
          watch.tick();
          follow.run();
          membership.ifPresent(
              joined -> ports.forEach((key, port) -> joined.moved(key, port.get())));
          membership.ifPresent(Membership::tick);
        };
    try (var _ = new Ticker(tick)) {
      node.run();
    } finally {
      watch.printAccounts();
    }
  }

  private static PacketEngine engine(Selection selection) throws UserException {
    try {
      return PacketEngines.open(selection);
    } catch (PortException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  private Endpoint endpoint() throws UserException {
    try {
      return Endpoint.parse(tvuBind);
    } catch (IllegalArgumentException e) {
      throw new UserException("--tvu-bind: " + e.getMessage(), e);
    }
  }
}
