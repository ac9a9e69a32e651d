package org.vexor.localnet;

import org.apiguardian.api.API;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.PacketEngines;

/// Creates the packet engines of all nodes.
@FunctionalInterface
@API(status = API.Status.MAINTAINED)
public interface EngineFactory {
  /// A new engine, owned by the caller.
  PacketEngine open(EngineOptions options);

  /// Returns a factory for the fastest local backend.
  static EngineFactory best() {
    return PacketEngines::local;
  }
}
