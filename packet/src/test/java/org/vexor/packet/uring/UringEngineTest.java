package org.vexor.packet.uring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.socket.SocketOwnerContract;

final class UringEngineTest extends SocketOwnerContract {
  @Override
  protected PacketEngine engine(EngineOptions options) {
    return Uring.engine(options);
  }

  /// The backlog exceeds the 256 provided buffers.
  @Test
  void aCycleWithoutWorkMeansThatTheSocketIsEmpty() throws IOException {
    try (PacketEngine engine = engine(EngineOptions.DEFAULT);
        var sender = DatagramChannel.open()) {
      PacketPort port = engine.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
      for (int i = 0; i < 300; i++) {
        sender.send(ByteBuffer.allocate(1), port.localEndpoint().toSocketAddress());
      }
      while (engine.doWork() > 0) {}
      assertEquals(300, port.counters().received());
    }
  }
}
