package org.vexor.node.cli.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;

final class EntrypointPortsTest {
  private final List<Integer> closed = new ArrayList<>();

  private EntrypointPorts<Integer> offering(Integer... ports) {
    Iterator<Integer> next = List.of(ports).iterator();
    return new EntrypointPorts<>(next::next, Endpoint::loopback, _ -> 1, closed::add);
  }

  @Test
  void triesAnotherPortIfTcpUsesTheNumber() throws Exception {
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int used = other.getLocalPort();
      var opened = offering(used, used, 0).open(3);
      opened.ipEcho().close();
      assertEquals(0, opened.gossip());
      assertEquals(List.of(used, used), closed);
    }
  }

  @Test
  void failsInsteadOfRunningWithoutIpEcho() throws Exception {
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int used = other.getLocalPort();
      var failure = assertThrows(IOException.class, () -> offering(used, used, 0).open(2));
      assertTrue(failure.toString().contains("TCP 127.0.0.1:" + used), failure::toString);
      assertEquals(List.of(used, used), closed);
    }
  }
}
