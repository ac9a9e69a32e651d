package org.vexor.netty;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;

/// An engine that neither sends nor receives while a flag is set, to simulate a full socket buffer.
final class StallingEngine extends ForwardingEngine {
  private final AtomicBoolean stalled;

  StallingEngine(PacketEngine inner, AtomicBoolean stalled) {
    super(inner);
    this.stalled = stalled;
  }

  @Override
  public PacketPort open(PortOptions options, DatagramHandler handler) {
    return new StallingPort(super.open(options, handler));
  }

  @Override
  public int doWork() {
    return stalled.get() ? 0 : super.doWork();
  }

  private final class StallingPort implements PacketPort {
    private final PacketPort port;

    StallingPort(PacketPort port) {
      this.port = port;
    }

    @Override
    public int flush() {
      return stalled.get() ? 0 : port.flush();
    }

    @Override
    public Endpoint localEndpoint() {
      return port.localEndpoint();
    }

    @Override
    public int maxPayloadBytes() {
      return port.maxPayloadBytes();
    }

    @Override
    public long reserve(int lengthBytes) {
      return port.reserve(lengthBytes);
    }

    @Override
    public MemorySegment sendSegment() {
      return port.sendSegment();
    }

    @Override
    public void commit(int lengthBytes, long high, long low, int destinationPort) {
      port.commit(lengthBytes, high, low, destinationPort);
    }

    @Override
    public void cancel() {
      port.cancel();
    }

    @Override
    public int queued() {
      return port.queued();
    }

    @Override
    public TrafficCounters counters() {
      return port.counters();
    }

    @Override
    public boolean isOpen() {
      return port.isOpen();
    }

    @Override
    public void close() {
      port.close();
    }
  }
}
