package org.vexor.runtime;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.agrona.concurrent.Agent;
import org.vexor.base.Metrics;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.frame.ByteRing;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.Row;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.tvu.TvuReceiver;

/// Sends a copy of every shred, received or recovered, to a list of UDP destinations. Shreds that
/// do not fit its queue are dropped and counted.
final class ForwardService implements Service {
  /// Each destination costs as much bandwidth as the node receives.
  static final int MAX_TARGETS = 16;

  /// The maximum number of destinations served on the TVU thread; more would take too much of its
  /// time at high rates.
  private static final int MAX_LIGHT_TARGETS = 2;

  private static final int MAX_BATCH = 64;

  /// Each `HOST:PORT`.
  private final List<String> names;

  private final List<ForwardTarget> targets;
  private final RetransmitQueue queue;
  private final byte[] shred = new byte[ShredLayout.MAX_SHRED_BYTES];
  private final MemorySegment segment = MemorySegment.ofArray(shred);
  private final RecentDrops queueDrops;

  ForwardService(
      NodeContext node, RetransmitQueue queue, ShredSenders senders, TvuReceiver receiver)
      throws ConfigException {
    this.queue = queue;
    names = node.config.forward;
    List<Optional<Endpoint>> addresses = names.stream().map(node.environment()::resolve).toList();
    boolean isLocal =
        addresses.stream()
            .allMatch(each -> each.isPresent() && each.get().address().isLoopbackAddress());
    PacketEngine engine =
        isLocal
            ? node.environment().engine("forward", EngineOptions.ETHERNET)
            : senders.engine(node, receiver, "forward");
    senders.schedule(
        node,
        receiver,
        new SenderAgent(engine, this::forwardShred),
        engine,
        queue,
        names.size() <= MAX_LIGHT_TARGETS);
    try {
      targets =
          IntStream.range(0, names.size())
              .mapToObj(i -> new ForwardTarget(node, engine, names.get(i), addresses.get(i)))
              .toList();
    } catch (PortException e) {
      throw new ConfigException("--forward: " + e.getMessage(), e);
    }
    queueDrops = new RecentDrops(this::queueDrops, this::sent);
    node.supervisor().everySecond(queueDrops::sample);
    targets.forEach(target -> node.supervisor().everySecond(target::everySecond));
  }

  private final class SenderAgent implements Agent {
    private final ByteRing.Reader forwardShred;

    private final PacketEngine engine;

    private SenderAgent(PacketEngine engine, ByteRing.Reader forwardShred) {
      this.engine = engine;
      this.forwardShred = forwardShred;
    }

    @Override
    public int doWork() {
      int work = queue.read(forwardShred, MAX_BATCH);
      if (work > 0) {
        flush();
      }
      return work + engine.doWork();
    }

    @Override
    public void onClose() {
      engine.close();
    }

    @Override
    public String roleName() {
      return "forward";
    }
  }

  private void forwardShred(int at, int length) {
    queue.copy(at, length, shred);
    for (int i = 0; i < targets.size(); i++) {
      targets.get(i).send(segment, length);
    }
  }

  private void flush() {
    for (int i = 0; i < targets.size(); i++) {
      targets.get(i).flush();
    }
  }

  private long sent() {
    return targets.stream().mapToLong(ForwardTarget::sent).sum();
  }

  /// Queue drops, counted once per destination.
  private long queueDrops() {
    return queue.dropped() * names.size();
  }

  @Override
  public List<ComponentStatus> status() {
    long sent = sent();
    long unsent = queueDrops() + targets.stream().mapToLong(ForwardTarget::unsent).sum();
    var metrics = new Metrics();
    metrics.counter("packets", "Shreds sent to the targets of --forward", sent);
    metrics.counter("unsent", "Shreds that could not be sent", unsent);
    List<String> problems = targets.stream().flatMap(each -> each.problem().stream()).toList();

    var unreachable =
        new Problem(
            String.join("; ", problems),
            "check the destination's name, its route (ip route get) and the firewall");
    return Row.named("forward")
        .reason("to " + String.join(", ", targets.stream().map(ForwardTarget::toString).toList()))
        .measured("%,d shreds sent, %,d not sent".formatted(sent, unsent), metrics)
        .problem(Optional.of(unreachable).filter(_ -> !problems.isEmpty()))
        .problem("; ", queueDrops.problem("check the link, or use fewer --forward addresses"))
        .toList();
  }
}
