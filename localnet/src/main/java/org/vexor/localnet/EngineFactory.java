package org.vexor.localnet;

import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.select.PacketEngines;

/// Creates the packet engines of all nodes.
@FunctionalInterface
public interface EngineFactory {
  /// A new engine, owned by the caller.
  PacketEngine open(EngineOptions options);

  /// Returns a factory for the fastest local backend.
  static EngineFactory best() {
    return PacketEngines::local;
  }
}
