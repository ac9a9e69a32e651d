package org.vexor.masque.proxy.outbound;

import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.connected.ConnectedEngine;
import org.vexor.packet.connected.ConnectedSockets;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;

/// The packet I/O of one event loop.
///
/// @param engine serves the client-facing ports, and drives `sockets`
/// @param sockets the kernel sockets towards targets
record LoopEngine(PacketEngine engine, ConnectedSockets sockets) {
  /// @throws org.vexor.packet.PortException if the requested backend is unavailable
  static LoopEngine open(Selection selection) {
    List<ConnectedSockets> created = new ArrayList<>();
    PacketEngine engine =
        PacketEngines.open(
            selection,
            delegate -> {
              var connected = new ConnectedEngine(delegate);
              created.add(connected.sockets());
              return connected;
            });
    return new LoopEngine(engine, created.getLast());
  }
}
