package org.vexor.masque.proxy.outbound;

import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.connected.ConnectedEngine;
import org.vexor.packet.connected.ConnectedSockets;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;

/// The packet I/O of one of the proxy's event loops.
///
/// @param engine the packet engine, which serves the client-facing ports and also polls `sockets`
/// @param sockets the kernel UDP sockets that are connected to targets
record LoopEngine(PacketEngine engine, ConnectedSockets sockets) {
  /// Opens a packet engine on the selected backend, together with its target sockets.
  ///
  /// @throws org.vexor.packet.PortException if the requested backend is unavailable
  static LoopEngine open(Selection selection) {
    // The decorator runs for every backend that is tried; the returned engine uses the last result.
    List<ConnectedSockets> createdSockets = new ArrayList<>();
    PacketEngine engine =
        PacketEngines.open(
            selection,
            delegate -> {
              var connectedEngine = new ConnectedEngine(delegate);
              createdSockets.add(connectedEngine.sockets());
              return connectedEngine;
            });
    return new LoopEngine(engine, createdSockets.getLast());
  }
}
