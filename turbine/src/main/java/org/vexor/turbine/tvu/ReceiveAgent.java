package org.vexor.turbine.tvu;

import org.jspecify.annotations.Nullable;
import org.vexor.packet.Datagram;
import org.vexor.packet.FilteringHandler;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.overload.SourceKey;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// The first stage of a [TvuReceiver]: polls a packet engine, and filters datagrams by their shred
/// headers. Copies only the headers, and allocates nothing.
final class ReceiveAgent implements Stage, FilteringHandler, ShredFrames {
  /// The next stage, which receives each datagram that passes the filter.
  interface Next {
    void accept(Datagram datagram, ShredView headers, ShredFrames frames);
  }

  private final PacketEngine engine;
  private final SlotWindow window;
  private final IntakeCounters counters;
  private final FloodFilter floodFilter;
  private final Next next;
  private final StageOutputs outputs;
  private final ShredView headers = new ShredView();
  private @Nullable Datagram current;

  ReceiveAgent(
      PacketEngine engine,
      SlotWindow window,
      IntakeCounters counters,
      FloodFilter floodFilter,
      Next next,
      StageOutputs outputs) {
    this.outputs = outputs;
    this.engine = engine;
    this.window = window;
    this.counters = counters;
    this.floodFilter = floodFilter;
    this.next = next;
  }

  @Override
  public boolean accepts(PacketPort port, Datagram datagram) {
    ShredRefusal refusal =
        headers.parseHeaders(datagram.segment(), datagram.offset(), datagram.length());
    if (refusal == ShredRefusal.NONE) {
      refusal = window.filter().check(headers);
    }
    if (refusal == ShredRefusal.NONE) {
      return true;
    }
    counters.countReceived();
    counters.countRefused(refusal);
    counters.recordRejectedSource(SourceKey.of(datagram));
    floodFilter.onRejected(port, refusal);
    return false;
  }

  @Override
  public void onAccepted(PacketPort port, Datagram datagram) {
    counters.countReceived();
    current = datagram;
    next.accept(datagram, headers, this);
  }

  @Override
  public long retain() {
    return current == null ? Datagram.NOT_RETAINED : current.retainIfSpare();
  }

  @Override
  public void release(long frame) {
    engine.release(frame);
  }

  @Override
  public int doWork() {
    floodFilter.tick();
    int work = outputs.isCongested() ? 0 : engine.doWork();
    outputs.signal();
    return work;
  }

  @Override
  public StageOutputs outputs() {
    return outputs;
  }

  @Override
  public String roleName() {
    return "tvu-receive";
  }

  /// Closes the engine. Datagrams that are already queued for the next stage remain valid.
  @Override
  public void onClose() {
    engine.close();
  }
}
