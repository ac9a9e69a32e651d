package org.vexor.packet.connected;

import java.util.ArrayList;
import java.util.List;
import org.vexor.linux.FileDescriptor;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.socket.SocketEngine;

/// An engine decorator that also polls a set of connected UDP sockets ([ConnectedSockets]) in each
/// call of [#doWork]. `counters()` and `ports()` return those of the delegate, and do not include
/// the connected sockets. This engine can itself be wrapped in another decorator.
public final class ConnectedEngine extends ForwardingEngine implements SocketEngine {
  /// The delegate, which the superclass exposes only as a `PacketEngine`.
  private final SocketEngine engine;

  private final ConnectedSockets sockets;

  /// Creates a decorator with an empty set of connected sockets.
  ///
  /// @param engine the delegate, which is closed when this engine is closed
  public ConnectedEngine(SocketEngine engine) {
    super(engine);
    this.engine = engine;
    sockets = new ConnectedSockets();
    engine.alsoAwait(List.of(sockets.file()));
  }

  /// Returns the connected sockets. Use them only on the engine's thread.
  public ConnectedSockets sockets() {
    return sockets;
  }

  @Override
  public PacketPort open(
      PortOptions options, DatagramHandler handler, TrafficCounters... parentCounters) {
    return engine.open(options, handler, parentCounters);
  }

  @Override
  public PacketPort open(PortOptions options, DatagramHandler handler) {
    return engine.open(options, handler);
  }

  /// Sets the additional file descriptors that end `await` when they are readable. The descriptor
  /// that signals input on the connected sockets is always included.
  @Override
  public void alsoAwait(List<FileDescriptor> descriptors) {
    var allDescriptors = new ArrayList<>(descriptors);
    allDescriptors.add(sockets.file());
    engine.alsoAwait(allDescriptors);
  }

  @Override
  public int doWork() {
    int work = super.doWork();
    work += sockets.flush();
    work += sockets.receive();
    // Flush again, to send what the handlers have queued while receiving.
    return work + sockets.flush();
  }

  @Override
  public void close() {
    sockets.close();
    super.close();
  }
}
