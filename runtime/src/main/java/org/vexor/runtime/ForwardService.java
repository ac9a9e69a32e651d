package org.vexor.runtime;

import java.lang.foreign.MemorySegment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.Agent;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.Subnet;
import org.vexor.packet.frame.ByteRing;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.retransmit.RetransmitQueue;
import org.vexor.turbine.shred.ShredLayout;

/// Sends a copy of every shred, received or recovered, to fixed UDP addresses. Shreds that do not
/// fit its queue are dropped and counted.
final class ForwardService implements Service {
  /// Each costs as much bandwidth as the node receives.
  static final int MAX_TARGETS = 16;

  private static final int MOST_AT_ONCE = 64;

  private final List<Endpoint> addresses;
  private List<Target> targets = List.of();
  private final RetransmitQueue queue = new RetransmitQueue();
  private final byte[] shred = new byte[ShredLayout.MAX_SHRED_BYTES];
  private final MemorySegment segment = MemorySegment.ofArray(shred);
  private final AtomicLong packets = new AtomicLong();
  private final AtomicLong unsent = new AtomicLong();
  private final RecentDrops drops =
      new RecentDrops(() -> unsent.get() + queue.dropped(), packets::get);

  private record Target(Endpoint address, PacketPort port) {
    static Target open(PacketEngine engine, Endpoint address, int port, List<Subnet> allowed) {
      Endpoint any = address.anyLocal().withPort(port);
      return new Target(
          address, engine.open(PortOptions.bind(any).withSenders(allowed), (_, _) -> {}));
    }
  }

  ForwardService(List<Endpoint> addresses) {
    this.addresses = addresses;
  }

  @Override
  public void prepare(NodeContext node) {
    node.subscribe().forward = node.senders.sink(queue);
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    boolean isLocal = addresses.stream().allMatch(each -> each.address().isLoopbackAddress());
    PacketEngine engine =
        isLocal
            ? node.environment().engine("forward", EngineOptions.DEFAULT)
            : node.senders.engine(node, "forward");
    node.senders.run(node, new Sending(engine, this::take), engine, queue);
    try {
      targets =
          addresses.stream()
              .map(
                  address ->
                      node.openDynamicPort(
                          "forward",
                          port -> Target.open(engine, address, port, node.config.tvuSenders)))
              .toList();
    } catch (PortException e) {
      throw new ConfigException("--forward: " + e.getMessage(), e);
    }

    node.supervisor().everySecond(drops::sample);
  }

  private final class Sending implements Agent {
    private final ByteRing.Reader take;

    private final PacketEngine engine;

    private Sending(PacketEngine engine, ByteRing.Reader take) {
      this.engine = engine;
      this.take = take;
    }

    @Override
    public int doWork() {
      int work = queue.read(take, MOST_AT_ONCE);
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

  private void take(int at, int length) {
    queue.copy(at, length, shred);
    for (int i = 0; i < targets.size(); i++) {
      Target target = targets.get(i);
      boolean isSent = target.port().send(segment, 0, length, target.address());
      if (!isSent) {
        int _ = target.port().flush(); // makes room
        isSent = target.port().send(segment, 0, length, target.address());
      }
      (isSent ? packets : unsent).incrementAndGet();
    }
  }

  private void flush() {
    for (int i = 0; i < targets.size(); i++) {
      int _ = targets.get(i).port().flush();
    }
  }

  @Override
  public List<ComponentStatus> status() {
    long lost = unsent.get() + queue.dropped();
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("packets", packets.get());
    figures.put("unsent", lost);
    return List.of(
        drops.apply(
            new ComponentStatus(
                "forward",
                State.READY,
                "to "
                    + String.join(
                        ", ", targets.stream().map(each -> each.address().toString()).toList()),
                "%,d shreds sent, %,d not sent".formatted(packets.get(), lost),
                "",
                figures),
            "check the link, or use fewer --forward addresses"));
  }
}
