package org.vexor.netty;

import io.netty.util.concurrent.ThreadAwareExecutor;
import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.PacketEngine;

/// The state shared by the channels of one event loop: the engine, the packet pool, the address
/// cache and pending events. Confined to the event loop.
final class PacketLoop {
  private final PacketEngine engine;
  private final FramePool frames;
  private final PeerTable peers = new PeerTable();
  private final List<PacketRegistration> registrations = new ArrayList<>();
  private final List<PacketRegistration> turns = new ArrayList<>();
  private final List<PacketRegistration> flushes = new ArrayList<>();
  private List<PacketRegistration> writes = new ArrayList<>();
  private List<PacketRegistration> spareWrites = new ArrayList<>();

  PacketLoop(PacketEngine engine, ThreadAwareExecutor executor) {
    this.engine = engine;
    this.frames = new FramePool(engine, executor);
  }

  PacketEngine engine() {
    return engine;
  }

  FramePool frames() {
    return frames;
  }

  PeerTable peers() {
    return peers;
  }

  PacketRegistration register(PacketHandle handle) {
    var registration = new PacketRegistration(this, handle);
    registrations.add(registration);
    handle.registered();
    return registration;
  }

  void cancelled(PacketRegistration registration) {
    registrations.remove(registration);
  }

  List<PacketRegistration> registrations() {
    return List.copyOf(registrations);
  }

  void onTurnOver(PacketRegistration registration) {
    turns.add(registration);
  }

  void onFlush(PacketRegistration registration) {
    flushes.add(registration);
  }

  void onWritable(PacketRegistration registration) {
    writes.add(registration);
  }

  /// Runs one iteration: flushes what tasks have written, polls the engine and dispatches events.
  ///
  /// @return the engine's work count plus the number of events that made progress
  int turn() {
    int told = tell(flushes, PacketIoEvent.FLUSH);
    int work = engine.doWork();
    told += tell(turns, PacketIoEvent.TURN_OVER);
    told += resumeWrites();
    // Flush what handlers wrote during the last two steps.
    return told + work + tell(flushes, PacketIoEvent.FLUSH);
  }

  /// Retries blocked writes. A channel that is still blocked does not count as work, so the loop
  /// can sleep: the engine's `await` returns when the port is writable.
  private int resumeWrites() {
    List<PacketRegistration> now = writes;
    writes = spareWrites;
    spareWrites = now;
    return tell(now, PacketIoEvent.WRITABLE) - writes.size();
  }

  private static int tell(List<PacketRegistration> who, PacketIoEvent event) {
    // A handler may close its channel or append to the list.
    int told = 0;
    while (told < who.size()) {
      who.get(told++).tell(event);
    }
    who.clear();
    return told;
  }
}
