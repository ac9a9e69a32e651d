package org.vexor.localnet;

import java.lang.foreign.MemorySegment;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.PortSetting;
import org.vexor.packet.TrafficCounters;

/// A port that silently discards the outgoing datagrams that a filter rejects. Not thread-safe.
final class FilteredPort implements PacketPort {
  private final PacketPort port;
  private final Filter filter;

  /// Decides by destination, in the form of [Endpoint].
  interface Filter {
    boolean passes(long high, long low, int port);
  }

  FilteredPort(PacketEngine engine, PortOptions options, DatagramHandler handler, Filter filter) {
    this.filter = filter;
    port = engine.open(options, (_, datagram) -> handler.onDatagram(this, datagram));
  }

  @Override
  public void commit(int lengthBytes, long high, long low, int number) {
    if (filter.passes(high, low, number)) {
      port.commit(lengthBytes, high, low, number);
    } else {
      port.cancel();
    }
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
  public void cancel() {
    port.cancel();
  }

  @Override
  public int flush() {
    return port.flush();
  }

  @Override
  public int queued() {
    return port.queued();
  }

  @Override
  public boolean set(PortSetting setting, int value) {
    return port.set(setting, value);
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
