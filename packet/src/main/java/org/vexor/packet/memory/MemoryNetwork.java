package org.vexor.packet.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;

/// A simulated IP network. Each engine that [#engine] creates is a host on it, and may bind any
/// unused address. A port receives only the datagrams that are sent to exactly its address, so
/// there are no wildcard ports. Thread-safe.
public final class MemoryNetwork {
  private static final int FIRST_EPHEMERAL_PORT = 49_152;

  private final Map<Endpoint, MemoryPort> boundPorts = new HashMap<>();
  private final SplittableRandom random;
  private final LongSupplier clockNs;
  private Impairment impairment = Impairment.NONE;

  /// The sequence number of the next datagram, which orders datagrams with the same delivery time.
  private long sequence;

  private long duplicates;

  /// Creates a network without loss, duplication or delay.
  ///
  /// @param seed the random seed for loss, jitter and duplication
  /// @param clockNs a monotonic clock
  public MemoryNetwork(long seed, LongSupplier clockNs) {
    this.random = new SplittableRandom(seed);
    this.clockNs = clockNs;
  }

  /// Creates a network that uses `System.nanoTime`.
  public MemoryNetwork(long seed) {
    this(seed, System::nanoTime);
  }

  /// Creates an engine, which is a new host on this network.
  public PacketEngine engine(EngineOptions options) {
    return new MemoryEngine(this, options);
  }

  /// Sets the loss, duplication, delay and receive queue capacity for datagrams sent from now on.
  public synchronized void impair(Impairment newImpairment) {
    impairment = newImpairment;
  }

  /// Returns the number of datagrams that were duplicated.
  public synchronized long duplicates() {
    return duplicates;
  }

  long nowNs() {
    return clockNs.getAsLong();
  }

  /// Binds a port to the requested address, and returns the address with the actual port number.
  synchronized Endpoint bind(MemoryPort port, Endpoint requested) {
    Endpoint endpoint = requested.port() == 0 ? findEphemeralEndpoint(requested) : requested;
    if (boundPorts.putIfAbsent(endpoint, port) != null) {
      throw new PortException(
          "cannot bind simulated port " + endpoint + ": Address already in use");
    }
    return endpoint;
  }

  private Endpoint findEphemeralEndpoint(Endpoint requested) {
    for (int portNumber = FIRST_EPHEMERAL_PORT; portNumber <= 0xffff; portNumber++) {
      if (!boundPorts.containsKey(requested.withPort(portNumber))) {
        return requested.withPort(portNumber);
      }
    }
    throw new PortException(
        "cannot bind simulated port " + requested + ": all ephemeral ports are in use");
  }

  synchronized void unbind(Endpoint endpoint) {
    boundPorts.remove(endpoint);
  }

  /// Sends a copy of the payload, subject to the current [Impairment]. A datagram that is lost, has
  /// no receiver or finds the receive queue full is counted as dropped on the sending port.
  synchronized void send(
      MemoryPort from, MemorySegment segment, long offset, int length, Endpoint to) {
    if (random.nextDouble() < impairment.loss()) {
      from.counters().dropped(DropReason.INJECTED_LOSS, 1);
      return;
    }
    var payload =
        MemorySegment.ofArray(segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE));
    deliver(from, payload, to);
    if (random.nextDouble() < impairment.duplication()) {
      duplicates++;
      deliver(from, payload, to);
    }
  }

  private void deliver(MemoryPort from, MemorySegment payload, Endpoint to) {
    MemoryPort receiver = boundPorts.get(to);
    // As in the kernel, a port that is connected to another peer counts as unreachable.
    if (receiver == null || !receiver.receivesFrom(from.localEndpoint())) {
      from.onPortUnreachable(to);
      return;
    }
    long jitter = impairment.jitterNs() == 0 ? 0 : random.nextLong(impairment.jitterNs());
    long dueNs = nowNs() + impairment.delayNs() + jitter;
    if (!receiver.enqueue(
        new InFlight(dueNs, sequence++, payload, from.localEndpoint()),
        impairment.queueDatagrams())) {
      from.counters().dropped(DropReason.RECEIVE_BUFFER_FULL, 1);
    }
  }

  /// A datagram in flight, ordered by delivery time (`dueNs`) and then by send order (`sequence`).
  record InFlight(long dueNs, long sequence, MemorySegment payload, Endpoint source)
      implements Comparable<InFlight> {
    @Override
    public int compareTo(InFlight other) {
      int byTime = Long.compare(dueNs - other.dueNs, 0);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }
}
