package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.turbine.shred.ShredLayout;

final class ForwardServiceTest {
  private static final int PATIENCE_MS = 120_000;
  private static final int SHREDS = 50;

  @Test
  void everyAddressGetsEveryShredAsItIs() throws Exception {
    var random = new Random(1);
    try (var one = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        var other = new DatagramSocket(0, InetAddress.ofLiteral("::1"));
        var node =
            VexorNode.start(
                VexorNodeTest.config()
                    .forward(
                        List.of(
                            Endpoint.parse("127.0.0.1:" + one.getLocalPort()),
                            Endpoint.parse("[::1]:" + other.getLocalPort())))
                    .build())) {
      for (int i = 0; i < SHREDS; i++) {
        byte[] bytes = new byte[i % 2 == 0 ? 1203 : 1228];
        random.nextBytes(bytes);
        node.context().subscribe().forward.accept(bytes, 0, bytes.length);
        assertArrayEquals(bytes, next(one));
        assertArrayEquals(bytes, next(other));
      }
      assertEquals(
          0, VexorNodeTest.row(node, "forward").figures().getOrDefault("unsent", -1).intValue());
    }
  }

  private static byte[] next(DatagramSocket socket) throws Exception {
    socket.setSoTimeout(PATIENCE_MS);
    var packet = new DatagramPacket(new byte[ShredLayout.MAX_SHRED_BYTES + 1], 1229);
    socket.receive(packet);
    return Arrays.copyOf(packet.getData(), packet.getLength());
  }
}
