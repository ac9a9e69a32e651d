package org.vexor.netty;

import io.netty.util.concurrent.ThreadAwareExecutor;
import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.PacketEngine;

/// The state shared by the channels of one event loop: the engine, the packet pool, the address
/// cache and pending events. Confined to the event loop.
final class PacketLoop {
  private final PacketEngine engine;
  private final FramePool framePool;
  private final PeerTable peers = new PeerTable();
  private final List<PacketRegistration> registrations = new ArrayList<>();
  private final List<PacketRegistration> pendingReadCompletes = new ArrayList<>();
  private final List<PacketRegistration> pendingFlushes = new ArrayList<>();
  private List<PacketRegistration> blockedWrites = new ArrayList<>();

  /// An empty list that is swapped with [#blockedWrites] during a retry, to avoid an allocation.
  private List<PacketRegistration> spareBlockedWrites = new ArrayList<>();

  PacketLoop(PacketEngine engine, ThreadAwareExecutor executor) {
    this.engine = engine;
    this.framePool = new FramePool(engine, executor);
  }

  PacketEngine engine() {
    return engine;
  }

  FramePool framePool() {
    return framePool;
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

  void unregister(PacketRegistration registration) {
    registrations.remove(registration);
  }

  List<PacketRegistration> registrations() {
    return List.copyOf(registrations);
  }

  void requestReadComplete(PacketRegistration registration) {
    pendingReadCompletes.add(registration);
  }

  void requestFlush(PacketRegistration registration) {
    pendingFlushes.add(registration);
  }

  void requestWritable(PacketRegistration registration) {
    blockedWrites.add(registration);
  }

  /// Runs one iteration: flushes what the event loop's tasks have written, polls the engine and
  /// dispatches events.
  ///
  /// @return the engine's work count plus the number of events that made progress
  int runOnce() {
    int dispatched = dispatch(pendingFlushes, PacketIoEvent.FLUSH);
    int work = engine.doWork();
    dispatched += dispatch(pendingReadCompletes, PacketIoEvent.READ_COMPLETE);
    dispatched += resumeWrites();
    // Flush again, because handlers may have written during the reads and the resumed writes.
    return dispatched + work + dispatch(pendingFlushes, PacketIoEvent.FLUSH);
  }

  /// Retries blocked writes. A channel that is still blocked does not count as work, so the loop
  /// can sleep: the engine's `await` returns when the port is writable.
  private int resumeWrites() {
    List<PacketRegistration> retrying = blockedWrites;
    blockedWrites = spareBlockedWrites;
    spareBlockedWrites = retrying;
    return dispatch(retrying, PacketIoEvent.WRITABLE) - blockedWrites.size();
  }

  private static int dispatch(List<PacketRegistration> targets, PacketIoEvent event) {
    // No iterator, because a handler may append to the list while it is being processed.
    int dispatched = 0;
    while (dispatched < targets.size()) {
      targets.get(dispatched++).dispatch(event);
    }
    targets.clear();
    return dispatched;
  }
}
